/**
 * Mutants of `beyond/g_set.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";

export const setBugs: readonly Bug[] = [
  {
    name: "g-set-replaced",
    bug: "a peer's state replaces the node's own",
    file: "beyond/g_set.ts",
    from: "node.on(state, ({ elements }) => merge(elements));",
    to: "node.on(state, ({ elements }) => (set.clear(), merge(elements)));",
    target: "g-set-in-memory",
  },
  {
    name: "g-set-unacknowledged-delta",
    bug:
      "a node gossips only its newest elements, even if older gossip was lost",
    file: "beyond/g_set.ts",
    from: "inBatches(elements())",
    to: "inBatches(elements().slice(-10))",
    target: "g-set-in-memory",
  },
];
