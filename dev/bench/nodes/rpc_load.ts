#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * A node that reads from the lin-kv service before it answers an echo request.
 * `--reads` sets the number of reads, and `--at-once` sets how many are in
 * flight at a time.
 */
import { type Node, run } from "../../../lib/maelstrom.ts";

export default function rpcLoad(node: Node): void {
  const reads = node.option("reads", { default: 1, integer: true });
  const atOnce = node.option("at-once", { default: 1, min: 1, integer: true });

  node.serve("echo", {
    async echo({ echo }) {
      let left = reads;
      await Promise.all(Array.from({ length: atOnce }, async () => {
        while (left-- > 0) await node.linKv.readOr("key", null);
      }));
      return { type: "echo_ok", echo };
    },
  });
}

if (import.meta.main) await run(rpcLoad);
