#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Counter, step 3: writes to seq-kv before each read so that the read is up to
 * date. Requests that time out are retried.
 */
import {
  ErrorCode,
  integer,
  isCode,
  type Node,
  run,
} from "../../lib/maelstrom.ts";

export default function counter(node: Node): void {
  const retry = { retry: true };

  async function readSum(): Promise<number> {
    await node.seqKv.write(`sync/${node.id}`, node.random(), retry);
    return await node.seqKv.readOr("sum", 0, integer, retry);
  }

  async function add(delta: number): Promise<void> {
    for (;;) {
      const from = await readSum();
      const to = from + delta;
      try {
        return await node.seqKv.cas("sum", from, to, {
          create: true,
          ...retry,
        });
      } catch (error) {
        if (!isCode(error, ErrorCode.preconditionFailed)) throw error;
      }
    }
  }

  node.serve("g-counter", {
    async add({ delta }) {
      await add(delta);
      return { type: "add_ok" };
    },
    read: async () => ({ type: "read_ok", value: await readSum() }),
  });
}

if (import.meta.main) await run(counter);
