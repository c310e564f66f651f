#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Counter, step 1: stores the sum under a single key in seq-kv. To add, a node
 * reads the sum and writes back the new one.
 */
import { integer, type Node, run } from "../../lib/maelstrom.ts";

export default function counter(node: Node): void {
  node.serve("g-counter", {
    async add({ delta }) {
      const sum = await node.seqKv.readOr("sum", 0, integer);
      // Another node may read the same sum before this write arrives.
      await node.seqKv.write("sum", sum + delta);
      return { type: "add_ok" };
    },
    async read() {
      const value = await node.seqKv.readOr("sum", 0, integer);
      return { type: "read_ok", value };
    },
  });
}

if (import.meta.main) await run(counter);
