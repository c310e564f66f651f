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

/** A bug and the solution that is simulated to detect it. */
export interface Mutant extends Bug {
  readonly script: string;
}

const bugsOf: Readonly<Record<string, readonly Bug[]>> = {
  "unique_ids.ts": idsBugs,
  "broadcast.ts": broadcastBugs,
  "counter.ts": counterBugs,
  "kafka.ts": kafkaBugs,
  "txn.ts": txnBugs,
  "beyond/g_set.ts": setBugs,
  "beyond/list_append.ts": listBugs,
  "beyond/lin_kv.ts": raftBugs,
};

export const mutants: readonly Mutant[] = Object.entries(bugsOf).flatMap((
  [script, bugs],
) => bugs.map((bug) => ({ ...bug, script })));

/**
 * The mutants of the solutions and the library, followed by the mutants of the
 * checkers.
 */
export const allMutants: readonly (Mutant | CheckerBug)[] = [
  ...mutants,
  ...checkerBugs,
];
