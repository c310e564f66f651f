#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Transactions exercise: in this starter program, nodes do not replicate their
 * writes.
 */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function mine(node: Node): void {
  const store = new Map<unknown, unknown>();

  node.serve("txn-rw-register", {
    txn({ txn: ops }) {
      for (const op of ops) {
        const [f, key, value] = op;
        if (f === "w") store.set(key, value);
        else op[2] = store.get(key) ?? null;
      }
      // Hint: which writes do the other nodes need, and when?
      return { type: "txn_ok", txn: ops };
    },
  });
}

if (import.meta.main) await run(mine);
