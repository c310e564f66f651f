/**
 * Defines the models for sets, counters, queues and several small Jepsen
 * workloads.
 *
 * @module
 */
import { checkBank } from "../../checks/workloads/bank.ts";
import { checkCausalRegister } from "../../checks/workloads/causal_register.ts";
import { checkCausalReverse } from "../../checks/workloads/causal_reverse.ts";
import { checkCounter } from "../../checks/counters/counter.ts";
import {
  checkCounterSums,
  hasSum,
} from "../../checks/counters/counter_sums.ts";
import { checkLinearizableCounter } from "../../checks/counters/linearizable_counter.ts";
import { checkLongFork } from "../../checks/workloads/long_fork.ts";
import { checkMonotonic } from "../../checks/counters/monotonic.ts";
import { checkQueue, checkTotalQueue } from "../../checks/queues/queue.ts";
import { checkSet } from "../../checks/sets/set.ts";
import { checkSetFull } from "../../checks/sets/set_full.ts";
import {
  checkG2,
  checkSequential,
} from "../../checks/workloads/g2_and_sequential.ts";
import { checkUniqueIds } from "../../checks/workloads/unique_ids.ts";
import { list, number, optional, toggle } from "@glomers/flags";
import { type History } from "../../history/history.ts";
import { type CheckResult } from "../../findings/result.ts";
import { counterStarts } from "./counter_initial_values.ts";
import { checkEachKey, perKey } from "./each_key.ts";
import { initial } from "./initial_flag.ts";
import { checkFromInitial } from "./initial_values.ts";
import { type Checker, defineChecker } from "./definition.ts";
import * as schemas from "./schemas.ts";
import {
  mixedTransactions,
  operationsAfterSession,
  readsWithoutParts,
  unwrittenElements,
  unwrittenValues,
  withGaps,
} from "./unchecked.ts";

/** A flag that applies to histories in which some reads are marked as final. */
const convergence = {
  "check-convergence": toggle(
    "require all final reads to return the same value",
  ),
};

function isRead(counter: History): boolean {
  return counter.some(({ f, type }) => f === "read" && type === "ok");
}

/**
 * Checks one counter. Reads are checked first, because that check needs no
 * search and gives better explanations. The totals that adds return are checked
 * afterward.
 */
function checkOneCounter(counter: History, initial: bigint): CheckResult {
  const reads = checkLinearizableCounter(counter, { initial });
  return reads.valid === false || !counter.some(hasSum)
    ? reads
    : checkCounterSums(counter, initial);
}

const counter = defineChecker({
  name: "counter",
  about: "each read returns the sum of the adds at some " +
    "moment between its invocation and its completion; if adds differ in size, the " +
    "moments need not be consistent, and a read that is not final and overlaps more than eight " +
    "adds only has to lie between the lowest and the highest possible sum",
  schema: schemas.counter,
  flags: { initial },
  check(history, options) {
    const starts = counterStarts((startOf) =>
      checkEachKey(
        history,
        (counter) => checkOneCounter(counter, startOf(counter)),
        // Skip counters that have no successful reads and whose adds return no
        // totals, because such histories are always linearizable.
        (counter) => isRead(counter) || counter.some(hasSum),
      )
    );
    return checkFromInitial(options.initial, starts);
  },
});

const pnCounter = defineChecker({
  name: "pn-counter",
  aliases: ["g-counter"],
  about: "each final read returns the sum of the adds; other reads may " +
    "be stale and only have to lie between the lowest and the highest possible sum",
  schema: schemas.pnCounter,
  flags: { ...convergence, initial },
  check(history, options) {
    const starts = counterStarts((startOf) =>
      checkEachKey(
        history,
        (counter) =>
          checkCounter(counter, { ...options, initial: startOf(counter) }),
      )
    );
    return checkFromInitial(options.initial, starts);
  },
});

const monotonic = defineChecker({
  name: "monotonic",
  aliases: ["monotonic-key"],
  about: "the reads can be put in an order in which no counter decreases; " +
    "`add` operations are not checked",
  schema: schemas.monotonic,
  check: checkMonotonic,
});

const set = perKey(defineChecker({
  name: "set",
  about:
    "the last read contains every added element and no others; earlier reads " +
    "are not constrained",
  schema: schemas.set,
  check: checkSet,
}));

const setFull = perKey(defineChecker({
  name: "set-full",
  aliases: ["g-set"],
  about:
    "every added element eventually appears in all reads, and reads contain no other elements",
  schema: schemas.set,
  flags: {
    "linearizable": toggle(
      "require each read to contain every element known to be in the set when the read began, and all reads " +
        "to be consistent with a single order of the adds",
    ),
  },
  check: (history, { linearizable }) =>
    checkSetFull(history, { add: "add", linearizable }),
}));

const queue = perKey(defineChecker({
  name: "queue",
  about:
    "only enqueued messages are dequeued, at most once and in any order; " +
    "a dequeue may find nothing at any time",
  schema: schemas.drainedQueue,
  check: checkQueue,
}));

const totalQueue = perKey(defineChecker({
  name: "total-queue",
  about:
    "every enqueued message is dequeued at least once, and no other message is; " +
    "a dequeue may find nothing at any time",
  schema: schemas.drainedQueue,
  check: checkTotalQueue,
}));

const uniqueIds = defineChecker({
  name: "unique-ids",
  about: "no ID is generated twice",
  schema: schemas.uniqueIds,
  needsRealTime: () => false,
  check: checkUniqueIds,
});

const bank = defineChecker({
  name: "bank",
  about:
    "every read of all accounts has the same total and no negative balance",
  schema: schemas.bank,
  flags: {
    "accounts": optional<readonly string[]>({
      value: "NAMES",
      help: "the names of all accounts, separated by commas",
      default: [],
      defaultText: "the accounts in the first read and in all transfers",
      read: list,
      write: (names) => names.join(),
    }),
    "total-amount": optional(number("natural", {
      value: "N",
      help: "the sum of all balances",
      default: 100,
      defaultText: "the total of the first read",
    })),
    "allow-negative-balances": toggle("allow balances below 0"),
  },
  needsRealTime: () => false,
  check: checkBank,
});

const longFork = defineChecker({
  name: "long-fork",
  about: "all reads of a group of keys, each written once, agree on which " +
    "write came first",
  schema: schemas.longFork,
  flags: {
    "group-size": optional(number("count", {
      value: "N",
      help: "the number of keys in each read",
      default: 3,
      defaultText: "the number of keys in the first read",
    })),
  },
  needsRealTime: () => false,
  check: checkLongFork,
});

const causalRegister = defineChecker({
  name: "causal-register",
  aliases: ["causal"],
  about:
    "a session's reads of a register reflect its earlier reads and writes; " +
    "registers start empty or at 0",
  schema: schemas.causalRegister,
  needsRealTime: () => false,
  check: checkCausalRegister,
});

const causalReverse = defineChecker({
  name: "causal-reverse",
  aliases: ["comments"],
  about:
    "a read that includes a write also includes all writes that completed before that write began",
  schema: schemas.causalReverse,
  check: checkCausalReverse,
});

const adyaG2 = defineChecker({
  name: "adya-g2",
  aliases: ["g2", "adya"],
  about:
    "if two inserts each check for the other's row first, at most one succeeds",
  schema: schemas.adyaG2,
  needsRealTime: () => false,
  check: checkG2,
});

const sequential = defineChecker({
  name: "sequential",
  about:
    "a read that includes one of a client's writes also includes that client's earlier writes",
  schema: schemas.sequential,
  needsRealTime: () => false,
  check: checkSequential,
});

/** The models of this module, in the order in which the docs list them. */
export const simpleCheckers: readonly Checker[] = [
  counter,
  pnCounter,
  monotonic,
  set,
  setFull,
  queue,
  totalQueue,
  uniqueIds,
  bank,
  withGaps(longFork, mixedTransactions, unwrittenValues),
  withGaps(causalRegister, operationsAfterSession),
  withGaps(causalReverse, unwrittenElements),
  adyaG2,
  withGaps(sequential, readsWithoutParts),
];
