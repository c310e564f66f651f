/**
 * Mutants of `beyond/list_append.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";
import { all, noKills } from "./faults.ts";

const lists = `-w txn-list-append --node-count 3 --concurrency 2n --rate 100`;
/** Flags that add partitions and 30% message loss. */
const lossyLists = `${lists} --check-convergence ${noKills} --p-loss 0.3 ` +
  "--consistency-models read-committed -- --consistency read-committed";
const registers = lists.replace("list-append", "rw-register");

export const listBugs: readonly Bug[] = [
  {
    name: "ladder-last-committer-wins",
    bug: "a transaction commits despite a conflicting write since its snapshot",
    file: "beyond/list_append.ts",
    from: "let isConflict = snapshot === null;",
    to: "let isConflict: boolean = snapshot === null; snapshot ??= position;" +
      " snapshot += 1000;",
    flags: `${lists} --consistency-models snapshot-isolation ${all}` +
      " -- --consistency snapshot-isolation",
  },
  {
    name: "ladder-reads-are-old",
    bug: "strict-serializable reads use a snapshot instead of the log",
    file: "beyond/list_append.ts",
    from: "return serve(ordered().strictly);",
    to: "return serve(ordered().onSnapshot);",
    flags: `${lists} ${all}`,
  },
  {
    name: "ladder-effects-before-causes",
    bug: "updates become visible before their causal dependencies",
    file: "beyond/list_append.ts",
    from: "every(([by, n]) => n <= (visible.get(by) ?? 0));",
    to: "every(([by, n]) => n < Infinity || visible.has(by));",
    flags: `${registers} --consistency-models causal-cerone ${noKills}` +
      " -- --consistency causal",
  },
  {
    name: "ladder-append-not-settled",
    bug: "an append becomes visible before its position in the list is final",
    file: "beyond/list_append.ts",
    from: "stamp[0] >= horizon",
    to: "stamp[0] >= horizon + 5",
    flags: `${lists} --consistency-models monotonic-atomic-view ${noKills}` +
      " -- --consistency monotonic-atomic-view",
  },
  {
    name: "ladder-later-and-later",
    bug: "the retry backoff has no limit, so a long partition delays recovery",
    file: "beyond/list_append.ts",
    from: "max: MAX_GAP,",
    to: "",
    flags: lossyLists,
  },
  {
    name: "ladder-register-goes-back",
    bug:
      "a register keeps the write that arrives last instead of the newest write",
    file: "beyond/list_append.ts",
    from: "compare(last, stamp) <= 0",
    to: "compare(last, stamp) < Infinity",
    flags: `${registers} --consistency-models read-committed ${noKills}` +
      " -- --consistency read-committed",
  },
  {
    name: "ladder-unheard-is-received",
    bug: "a node acknowledges an update that it has not received",
    file: "beyond/list_append.ts",
    from: "count: receivedCounts.get(by) ?? 0",
    to: "count: 1 + (receivedCounts.get(by) ?? 0)",
    flags: lossyLists,
  },
  {
    name: "ladder-units-twice",
    bug: "duplicate updates are applied twice",
    file: "beyond/list_append.ts",
    from: "units.slice(Math.max(0, known - first))",
    to: "units.slice(0)",
    flags: lossyLists,
  },
];
