/**
 * Lists all mutants, which are deliberate one-line bugs. The simulator must
 * detect the bugs in the solutions and the library, and tests must detect the
 * bugs in the checkers.
 *
 * @module
 */
import { type Bug, type CheckerBug } from "./bug.ts";
import { broadcastBugs } from "./broadcast.ts";
import { checkerBugs } from "./checkers.ts";
import { counterBugs } from "./counter.ts";
import { setBugs } from "./g_set.ts";
import { kafkaBugs } from "./kafka.ts";
import { raftBugs } from "./lin_kv.ts";
import { listBugs } from "./list_append.ts";
import { txnBugs } from "./txn.ts";
import { idsBugs } from "./unique_ids.ts";

/** The mutants of the solutions and the library. */
export const mutants: readonly Bug[] = [
  ...idsBugs,
  ...broadcastBugs,
  ...counterBugs,
  ...kafkaBugs,
  ...txnBugs,
  ...setBugs,
  ...listBugs,
  ...raftBugs,
];

/**
 * The mutants of the solutions and the library, followed by the mutants of the
 * checkers.
 */
export const allMutants: readonly (Bug | CheckerBug)[] = [
  ...mutants,
  ...checkerBugs,
];
