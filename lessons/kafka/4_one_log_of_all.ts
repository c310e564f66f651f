#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Kafka-style log, step 4: a replicated state machine. The first node, the
 * owner, writes batches of commands to numbered slots in lin-kv. Every node
 * reads the slots and applies the commands in order.
 */
import {
  array,
  either,
  groupCommit,
  integer,
  message,
  type Node,
  type Of,
  run,
  workloads,
} from "../../lib/maelstrom.ts";

const { send, commit_offsets } = workloads.kafka;
const command = either(send.request, commit_offsets.request);
type Command = Of<typeof command>;
const commands = array(command);
const append = message("append", { command }, { offset: integer });

export default function kafka(node: Node): void {
  const logs = new Map<string, unknown[]>();
  const committed = new Map<string, number>();
  /** The results of the applied commands, with one array per slot. */
  const outcomes: number[][] = [];

  function apply(command: Command): number {
    if ("key" in command) {
      const log = logs.get(command.key) ?? [];
      logs.set(command.key, log);
      return log.push(command.msg) - 1;
    }
    for (const [key, offset] of Object.entries(command.offsets)) {
      committed.set(key, Math.max(offset, committed.get(key) ?? 0));
    }
    return 0;
  }

  /** Applies all slots that this node has not applied yet. */
  async function catchUp(): Promise<void> {
    const slot = outcomes.length;
    const retry = { retry: true };
    const found = await node.linKv.readOr(`slot/${slot}`, [], commands, retry);
    if (found.length === 0) return; // A written slot is never empty.
    if (slot === outcomes.length) outcomes.push(found.map(apply));
    await catchUp();
  }

  const commit = groupCommit(node, 10, async (group: readonly Command[]) => {
    const slot = outcomes.length;
    await node.linKv.cas(`slot/${slot}`, null, group, { create: true })
      .finally(catchUp); // The write may have succeeded despite a timeout.
    return outcomes[slot];
  });

  node.onInit(catchUp);
  node.on(append, async ({ command }) => {
    return { type: "append_ok", offset: await commit(command) };
  });
  const submit = (command: Command) =>
    node.rpc(node.ids[0], append({ command }));

  node.serve("kafka", {
    async send({ key, msg }) {
      const { offset } = await submit({ key, msg });
      return { type: "send_ok", offset };
    },
    async poll({ offsets }) {
      await catchUp();
      const msgs = Object.entries(offsets).flatMap(([key, from]) => {
        const page = logs.get(key)?.slice(from); // The log may not exist yet.
        return page ? [[key, page.map((msg, i) => [from + i, msg])]] : [];
      });
      return { type: "poll_ok", msgs: Object.fromEntries(msgs) };
    },
    async commit_offsets({ offsets }) {
      await submit({ offsets });
      return { type: "commit_offsets_ok" };
    },
    async list_committed_offsets({ keys }) {
      await catchUp();
      const known = committed.entries().filter(([key]) => keys.includes(key));
      const offsets = Object.fromEntries(known);
      return { type: "list_committed_offsets_ok", offsets };
    },
  });
}

if (import.meta.main) await run(kafka);
