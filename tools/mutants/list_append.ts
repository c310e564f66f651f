/**
 * Mutants of `beyond/list_append.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";
import { all, noKills } from "./faults.ts";

const lists = `-w txn-list-append --node-count 3 --concurrency 2n --rate 100`;
/** Where each may be cut off, and a third of what nodes say is lost. */
const lossyLists = `${lists} --check-convergence ${noKills} --p-loss 0.3 ` +
  "--consistency-models read-committed -- --consistency read-committed";
const registers = lists.replace("list-append", "rw-register");

export const listBugs: readonly Bug[] = [
  {
    name: "ladder-last-committer-wins",
    bug: "a snapshot is taken for current though another wrote the same since",
    file: "beyond/list_append.ts",
    from: "let isConflict = snapshot === null;",
    to: "let isConflict: boolean = snapshot === null; snapshot ??= position;" +
      " snapshot += 1000;",
    flags: `${lists} --consistency-models snapshot-isolation ${all}` +
      " -- --consistency snapshot-isolation",
  },
  {
    name: "ladder-reads-are-old",
    bug: "reads do not take part in the log though strict ones are asked for",
    file: "beyond/list_append.ts",
    from: "return serve(ordered().strictly);",
    to: "return serve(ordered().onSnapshot);",
    flags: `${lists} ${all}`,
  },
  {
    name: "ladder-effects-before-causes",
    bug: "units are shown before those that they may depend on",
    file: "beyond/list_append.ts",
    from: "every(([by, n]) => n <= (visible.get(by) ?? 0));",
    to: "every(([by, n]) => n < Infinity || visible.has(by));",
    flags: `${registers} --consistency-models causal-cerone ${noKills}` +
      " -- --consistency causal",
  },
  {
    name: "ladder-append-not-settled",
    bug: "a list shows an append before it is known what comes before",
    file: "beyond/list_append.ts",
    from: "stamp[0] >= horizon",
    to: "stamp[0] >= horizon + 5",
    flags: `${lists} --consistency-models monotonic-atomic-view ${noKills}` +
      " -- --consistency monotonic-atomic-view",
  },
  {
    name: "ladder-later-and-later",
    bug: "who was cut off is told what it missed as late as it was cut off",
    file: "beyond/list_append.ts",
    from: "max: MAX_GAP,",
    to: "",
    flags: lossyLists,
  },
  {
    name: "ladder-register-goes-back",
    bug: "of two writes to a register, the one that comes last stays",
    file: "beyond/list_append.ts",
    from: "compare(last, stamp) <= 0",
    to: "compare(last, stamp) < Infinity",
    flags: `${registers} --consistency-models read-committed ${noKills}` +
      " -- --consistency read-committed",
  },
  {
    name: "ladder-unheard-is-received",
    bug: "a peer says that it has a unit that has not come",
    file: "beyond/list_append.ts",
    from: "count: receivedCounts.get(by) ?? 0",
    to: "count: 1 + (receivedCounts.get(by) ?? 0)",
    flags: lossyLists,
  },
  {
    name: "ladder-units-twice",
    bug: "units that come a second time count a second time",
    file: "beyond/list_append.ts",
    from: "units.slice(Math.max(0, known - first))",
    to: "units.slice(0)",
    flags: lossyLists,
  },
];
