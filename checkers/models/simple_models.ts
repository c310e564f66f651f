/**
 * Defines the models of sets, counters, queues and Jepsen's smaller tests.
 *
 * @module
 */
import { checkBank } from "../workloads/bank.ts";
import { checkCausalRegister } from "../workloads/causal_register.ts";
import { checkCausalReverse } from "../workloads/causal_reverse.ts";
import { checkCounter } from "../counters/counter.ts";
import { checkCounterSums, hasSum } from "../counters/counter_sums.ts";
import { checkLinearizableCounter } from "../counters/linearizable_counter.ts";
import { checkLongFork } from "../workloads/long_fork.ts";
import { checkMonotonic } from "../counters/monotonic.ts";
import { checkQueue, checkTotalQueue } from "../queues/queue.ts";
import { checkSet } from "../sets/set.ts";
import { checkSetFull } from "../sets/set_full.ts";
import { checkG2, checkSequential } from "../workloads/g2_and_sequential.ts";
import { checkUniqueIds } from "../workloads/unique_ids.ts";
import { list, number, optional, toggle } from "../util/flags.ts";
import { type History } from "../history.ts";
import { type CheckResult } from "../result.ts";
import { counterStarts } from "./counter_starts.ts";
import { checkEachKey, ofEachKey } from "./each_key.ts";
import { initial } from "./initial_flag.ts";
import { checkFromInitial } from "./initial_values.ts";
import { type Judge, judge } from "./definition.ts";
import * as schemas from "./schemas.ts";
import {
  mixedTransactions,
  operationsAfterSession,
  readsWithoutParts,
  unwrittenElements,
  unwrittenValues,
  withGaps,
} from "./unjudged.ts";

/** The flag for histories that mark their final reads. */
const convergence = {
  "check-convergence": toggle("all final reads must be the same"),
};

function isRead(counter: History): boolean {
  return counter.some(({ f, type }) => f === "read" && type === "ok");
}

/** Checks the reads first, because that needs no search and explains more. */
function checkOneCounter(counter: History, initial: bigint): CheckResult {
  const reads = checkLinearizableCounter(counter, { initial });
  return reads.valid === false || !counter.some(hasSum)
    ? reads
    : checkCounterSums(counter, initial);
}

const counter = judge({
  name: "counter",
  about: "each read of a counter is what had been added, at some moment " +
    "between its beginning and its end; if adds differ in size, a read only " +
    "has to lie between the lowest and the highest possible sum",
  schema: schemas.counter,
  flags: { initial },
  check(history, options) {
    const starts = counterStarts((startOf) =>
      checkEachKey(
        history,
        (counter) => checkOneCounter(counter, startOf(counter)),
        // Adds that return nothing are always linearizable.
        (counter) => isRead(counter) || counter.some(hasSum),
      )
    );
    return checkFromInitial(options.initial, starts);
  },
});

const pnCounter = judge({
  name: "pn-counter",
  aliases: ["g-counter"],
  about: "each final read of a counter is what was added; other reads may be " +
    "stale, and only have to lie between the lowest and the highest possible sum",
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

const monotonic = judge({
  name: "monotonic",
  aliases: ["monotonic-key"],
  about: "counters only grow: all that is read of them fits in one order; " +
    "an `add` is not constrained",
  schema: schemas.monotonic,
  check: checkMonotonic,
});

const set = ofEachKey(judge({
  name: "set",
  about:
    "the last read has all that was added, and nothing else; earlier reads " +
    "are not constrained",
  schema: schemas.set,
  check: checkSet,
}));

const setFull = ofEachKey(judge({
  name: "set-full",
  aliases: ["g-set"],
  about: "what was added is in every read after some time, and nothing else is",
  schema: schemas.set,
  flags: {
    "linearizable": toggle(
      "each read must show what was known when it began, and all fit in one " +
        "order",
    ),
  },
  check: (history, { linearizable }) =>
    checkSetFull(history, { add: "add", linearizable }),
}));

const queue = ofEachKey(judge({
  name: "queue",
  about:
    "a queue in any order gives out only what was put in, and nothing twice; " +
    "a dequeue may find nothing at any time",
  schema: schemas.drainedQueue,
  check: checkQueue,
}));

const totalQueue = ofEachKey(judge({
  name: "total-queue",
  about:
    "what was put into a queue comes out of it, at least once, and nothing else; " +
    "a dequeue may find nothing at any time",
  schema: schemas.drainedQueue,
  check: checkTotalQueue,
}));

const uniqueIds = judge({
  name: "unique-ids",
  about: "no two of the ids that were generated are the same",
  schema: schemas.uniqueIds,
  needsRealTime: () => false,
  check: checkUniqueIds,
});

const bank = judge({
  name: "bank",
  about: "reads of all accounts have the total that there is, and no debts",
  schema: schemas.bank,
  flags: {
    "accounts": optional<readonly string[]>({
      value: "NAMES",
      help: "the names of all accounts, separated by commas",
      default: [],
      defaultText: "those of the first read, and of all transfers",
      read: list,
      write: (names) => names.join(),
    }),
    "total-amount": optional(number("natural", {
      value: "N",
      help: "the sum of all balances",
      default: 100,
      defaultText: "that of the first read",
    })),
    "allow-negative-balances": toggle("balances may be below 0"),
  },
  needsRealTime: () => false,
  check: checkBank,
});

const longFork = judge({
  name: "long-fork",
  about: "all reads of a group of keys, each written once, agree on which " +
    "write came first",
  schema: schemas.longFork,
  flags: {
    "group-size": optional(number("count", {
      value: "N",
      help: "how many keys each read asks for",
      default: 3,
      defaultText: "as many as the first read",
    })),
  },
  needsRealTime: () => false,
  check: checkLongFork,
});

const causalRegister = judge({
  name: "causal-register",
  aliases: ["causal"],
  about:
    "a session finds in a register what it wrote and read before, in order; " +
    "registers start empty or at 0",
  schema: schemas.causalRegister,
  needsRealTime: () => false,
  check: checkCausalRegister,
});

const causalReverse = judge({
  name: "causal-reverse",
  aliases: ["comments"],
  about:
    "a read that shows a write shows all writes that ended before it began",
  schema: schemas.causalReverse,
  check: checkCausalReverse,
});

const adyaG2 = judge({
  name: "adya-g2",
  aliases: ["g2", "adya"],
  about: "of two inserts that each look for the other first, only one succeeds",
  schema: schemas.adyaG2,
  needsRealTime: () => false,
  check: checkG2,
});

const sequential = judge({
  name: "sequential",
  about:
    "a read that shows a part of what one client wrote in order shows all before it",
  schema: schemas.sequential,
  needsRealTime: () => false,
  check: checkSequential,
});

/** The models of this module, in the order in which the docs list them. */
export const smallJudges: readonly Judge[] = [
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
