#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Kafka-style log, step 1: each node stores only the messages from its own
 * clients. A message's offset is its index in that node's log.
 */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function kafka(node: Node): void {
  const logs = new Map<string, unknown[]>();
  const committed = new Map<string, number>();

  node.serve("kafka", {
    send({ key, msg }) {
      const log = logs.get(key) ?? [];
      logs.set(key, log);
      return { type: "send_ok", offset: log.push(msg) - 1 };
    },
    poll({ offsets }) {
      const msgs = Object.entries(offsets).flatMap(([key, from]) => {
        const page = logs.get(key)?.slice(from); // The log may not exist yet.
        return page ? [[key, page.map((msg, i) => [from + i, msg])]] : [];
      });
      return { type: "poll_ok", msgs: Object.fromEntries(msgs) };
    },
    commit_offsets({ offsets }) {
      for (const [key, offset] of Object.entries(offsets)) {
        committed.set(key, offset);
      }
      return { type: "commit_offsets_ok" };
    },
    list_committed_offsets({ keys }) {
      const known = committed.entries().filter(([key]) => keys.includes(key));
      const offsets = Object.fromEntries(known);
      return { type: "list_committed_offsets_ok", offsets };
    },
  });
}

if (import.meta.main) await run(kafka);
