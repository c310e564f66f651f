/**
 * Short wrong answers to the exercises on IDs and transactions.
 *
 * @module
 */
import { type Node, type Program } from "../../../lib/maelstrom.ts";

export const nameAndMillisecond: Program = (node) => {
  node.serve("unique-ids", {
    generate: () => ({
      type: "generate_ok",
      id: `${node.id}-${Math.floor(node.now())}`,
    }),
  });
};

/** Applies a transaction's writes only after all of its reads. */
export function ignoreOwnWrites(node: Node): void {
  const store = new Map<unknown, unknown>();
  node.serve("txn-rw-register", {
    txn({ txn }) {
      for (const op of txn) if (op[0] === "r") op[2] = store.get(op[1]) ?? null;
      for (const [f, key, value] of txn) if (f === "w") store.set(key, value);
      return { type: "txn_ok", txn };
    },
  });
}

export function storeNothing(node: Node): void {
  node.serve("txn-rw-register", {
    txn: ({ txn }) => ({ type: "txn_ok", txn }),
  });
}
