/**
 * Mutants of `unique_ids.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";

export const idsBugs: readonly Bug[] = [
  {
    name: "ids-without-incarnation",
    bug: "a restarted node repeats its earlier IDs",
    file: "unique_ids.ts",
    from: "node.incarnation",
    to: "node.id",
    target: "unique-ids",
  },
  {
    name: "ids-without-node",
    bug: "IDs consist only of a counter, so two nodes can generate the same ID",
    file: "unique_ids.ts",
    from: "id: `${node.incarnation}-${++count}`,",
    to: "id: `${++count}`,",
    target: "unique-ids",
  },
];
