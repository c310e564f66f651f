/**
 * Explains an incorrect read of a counter that is kept in a key-value store. An
 * explanation is accepted only if the defects found in the journal together
 * account for the difference between the returned and the expected value.
 *
 * @module
 */
import { list, say, type Step, token } from "@glomers/checkers/findings";
import { ROUNDING } from "../../run/document.ts";
import { neverSent, serversOf } from "../absence.ts";
import {
  clientOf,
  droppedFact,
  droppedStep,
  outcomeFact,
  outcomeStep,
} from "../steps.ts";
import { storeFacts, StoreLog, type StoreRequest } from "../store_requests.ts";
import { formatStoredValue, storeStep } from "../store_steps.ts";
import { amountOf, type Entry, type Ledger, ledgerOf } from "./ledger.ts";
import {
  type Explanation,
  isAcknowledged,
  total,
  type WrongRead,
} from "./wrong_read.ts";
import { ignoredRejection } from "../writes/in_store.ts";

/**
 * All occurrences of one kind of defect, with one occurrence as the example.
 */
interface Defect extends Explanation {
  /** The amount by which the occurrences together lowered the read. */
  readonly value: number;
  /** The kind of defect, as a plural noun. */
  readonly name: string;
}

export function explainFromStore(wrong: WrongRead): Explanation | undefined {
  const reads = storeReadsBehind(wrong);
  if (reads === undefined) return staleCopy(wrong);
  const locations = new Set(reads.map(({ location }) => location));
  const ledger = ledgerOf(wrong, locations);
  const stale = staleReads(reads);
  const alternatives = [
    ledger === undefined
      ? []
      : [lostUpdates(ledger), repeatedAdds(ledger), unretriedAdds(ledger)],
    [overtakenWrites(wrong, reads)],
    [],
  ];
  for (const alternative of alternatives) {
    const defects = [...alternative, stale]
      .filter((defect) => defect !== undefined)
      .filter(({ value }) => value !== 0);
    if (wrong.isFixedBy(total(defects))) return mainDefect(defects);
  }
  return reads.length === 1 ? overwrittenTotals(wrong, reads[0]) : undefined;
}

/**
 * Returns an explanation of the defect that contributed most to the error,
 * including the size of its contribution.
 */
function mainDefect(defects: readonly Defect[]): Explanation {
  const error = total(defects);
  const { cause, steps, value } = defects.reduce((a, b) =>
    a.value / error >= b.value / error ? a : b
  );
  const direction = value > 0 ? "lowered" : "raised";
  const others = defects.filter((defect) => defect.cause !== cause)
    .map(({ name }) => name);
  const rest = others.length === 0
    ? ""
    : say`, and ${list(others)} account for the rest`;
  const share = say`In total, this ${direction} the result by ${
    Math.abs(value)
  }${rest}.`;
  return { cause: { ...cause, text: say`${cause.text} ${share}` }, steps };
}

/**
 * Returns the node's reads from the store whose values add up to the result
 * that the client received.
 */
function storeReadsBehind(
  { run, read, result }: WrongRead,
): readonly StoreRequest[] | undefined {
  const reads = StoreLog.of(run).readsDuring(read)
    .filter(({ value }) => !Number.isNaN(amountOf(value)));
  const byKey = [...Map.groupBy(reads, ({ location }) => location).values()];
  const choices = [
    byKey.map((ofKey) => ofKey[ofKey.length - 1]),
    byKey.map(([first]) => first),
    ...reads.toReversed().map((single) => [single]),
  ];
  return choices.find((choice) =>
    choice.length > 0 &&
    choice.reduce((sum, { value }) => sum + amountOf(value), 0) === result
  );
}

/**
 * Returns the value of a key's latest update minus the value that the store
 * returned for a read of that key.
 */
function lagOf({ value, previous }: StoreRequest): number {
  return amountOf(previous?.value) - amountOf(value);
}

function staleReads(reads: readonly StoreRequest[]): Defect | undefined {
  const read = reads.find((candidate) => lagOf(candidate) !== 0);
  if (read?.previous === undefined) return undefined;
  const { store, node, value, previous } = read;
  return {
    name: "stale reads",
    value: reads.reduce((sum, other) => sum + lagOf(other), 0),
    cause: {
      type: "old-answer",
      text:
        say`${store} served a stale read, which it is allowed to do: it returned ${
          formatStoredValue(value)
        } to ${node} after ${previous.node} had stored ${
          formatStoredValue(previous.value)
        }.`,
      facts: storeFacts(previous, read),
    },
    steps: [storeStep(previous), storeStep(read)],
  };
}

function lostUpdates({ entries }: Ledger): Defect | undefined {
  const value = entries.reduce((sum, { overwritten }) => sum + overwritten, 0);
  const examples = entries.filter(({ overwritten, add, basis }) =>
    overwritten * value > 0 && add.value !== 0 && basis !== undefined
  );
  const { basis, update } = examples.find(isInterleaved) ?? examples[0] ?? {};
  if (basis === undefined || update?.previous === undefined) return undefined;
  const { node, store, previous } = update;
  const facts = storeFacts(basis, previous, update);
  const steps = [basis, previous, update]
    .sort((a, b) => a.reply.id - b.reply.id).map(storeStep);
  const name = "lost updates";
  const overwrote = say`${node} read ${
    formatStoredValue(basis.value)
  } and wrote ${formatStoredValue(update.value)}, overwriting the ${
    formatStoredValue(previous.value)
  } that`;
  return previous.reply.id > basis.reply.id
    ? {
      name,
      value,
      steps,
      cause: {
        type: "lost-update",
        text:
          say`Updates were lost because a read followed by a write is not atomic: ${overwrote} ${previous.node} had written in between.`,
        facts,
      },
    }
    : {
      name,
      value,
      steps,
      cause: {
        type: "old-answer",
        text:
          say`Updates were lost because ${store} may serve stale reads: ${overwrote} ${previous.node} had written before the read.`,
        facts,
      },
    };
}

/**
 * Returns whether another update was executed between an entry's read and its
 * write.
 */
function isInterleaved({ basis, update: { previous } }: Entry): boolean {
  return basis !== undefined && previous !== undefined &&
    previous.reply.id > basis.reply.id;
}

function repeatedAdds({ entries }: Ledger): Defect | undefined {
  const repeated = entries.filter(({ repeats, add }) =>
    repeats !== undefined && add.value !== 0
  );
  const example =
    repeated.find(({ repeats }) => repeats?.update.reply.isDropped) ??
      repeated.at(0);
  if (example?.repeats === undefined) return undefined;
  const { add, update: second } = example;
  const first = example.repeats.update;
  const { reply } = first;
  const reason = reply.isDropped
    ? ` The reply to the first update was dropped, so ${add.node} could not know that the update had taken effect.`
    : "";
  const drop: Step[] = reply.isDropped
    ? [droppedStep(reply, say`The reply to ${add.node} was dropped.`)]
    : [];
  return {
    name: "repeated adds",
    value: -total(repeated.map(({ add }) => add)),
    cause: {
      type: "done-twice",
      text: say`${add.node} applied an add of ${
        token(add.value)
      } to ${first.store} twice.${reason}`,
      facts: [
        outcomeFact(add),
        ...storeFacts(first, second),
        ...reply.isDropped ? [droppedFact(reply)] : [],
      ],
    },
    steps: [storeStep(first), ...drop, storeStep(second)],
  };
}

function unretriedAdds({ omissions }: Ledger): Defect | undefined {
  if (omissions.length === 0) return undefined;
  const [{ add, attempt }] = omissions;
  const { node, store } = attempt;
  const acknowledged = say`${node} acknowledged an add of ${token(add.value)}`;
  return {
    name: "adds that were never stored",
    value: total(omissions.map(({ add }) => add)),
    cause: ignoredRejection(add, attempt, {
      early:
        say`${acknowledged} before ${store} had replied. The compare-and-set failed, and the add was never stored.`,
      late:
        say`${acknowledged} although its compare-and-set had failed, and the add was never stored. After a failure, read the key again and retry.`,
    }),
    steps: [
      storeStep(attempt),
      outcomeStep(add, say`${clientOf(add)} added ${token(add.value)}.`),
    ],
  };
}

/**
 * Detects that a key's only writer sent two values and the older value was
 * stored last.
 */
function overtakenWrites(
  { run }: WrongRead,
  reads: readonly StoreRequest[],
): Defect | undefined {
  const byKey = Map.groupBy(StoreLog.of(run).updates, (u) => u.location);
  const pairs = reads.flatMap(({ location, reply, previous: older }) => {
    const writes = (byKey.get(location) ?? [])
      .filter((update) => update.reply.id < reply.id);
    const isOwnKey = writes.every(({ node, type }) =>
      node === older?.node && type === "write"
    );
    if (older === undefined || !isOwnKey) return [];
    // If a write was retried, use its first attempt to determine the order in
    // which the values were sent.
    const firsts = new Map<unknown, StoreRequest>();
    for (
      const write of writes.toSorted((a, b) => a.request.id - b.request.id)
    ) {
      firsts.getOrInsert(write.value, write);
    }
    const newer = [...firsts.values()].at(-1) ?? older;
    const value = amountOf(newer.value) - amountOf(older.value);
    return value === 0 ? [] : [{ older, newer, value }];
  });
  if (pairs.length === 0) return undefined;
  const [{ older, newer }] = pairs;
  return {
    name: "reordered writes",
    value: total(pairs),
    cause: {
      type: "overtaken",
      text: say`${older.node} sent ${older.store} a write of ${
        formatStoredValue(older.value)
      } and then a write of ${
        formatStoredValue(newer.value)
      }, but the older value arrived last and replaced the newer one.`,
      facts: storeFacts(older, newer),
    },
    steps: [storeStep(newer), storeStep(older)],
  };
}

/**
 * Detects that several nodes write the totals of their own adds to the same
 * key.
 */
function overwrittenTotals(
  { run, adds, result }: WrongRead,
  read: StoreRequest,
): Explanation | undefined {
  const writes = StoreLog.of(run).updates.filter(({ location, reply }) =>
    location === read.location && reply.id < read.reply.id
  );
  const own = writes.findLast(({ value }) => value === read.value);
  const other = writes.findLast(({ node, reply }) =>
    own !== undefined && node !== own.node && reply.id < own.reply.id
  );
  if (own === undefined || other === undefined) return undefined;
  const isOwnTotal = ({ node, value }: StoreRequest): boolean => {
    let sum = 0;
    return adds.some((add) => {
      if (add.node === node) sum += add.value;
      return sum === value;
    });
  };
  const ownAdds = adds.filter((add) =>
    add.node === own.node && isAcknowledged(add)
  );
  if (total(ownAdds) !== result || !isOwnTotal(other)) return undefined;
  return {
    cause: {
      type: "lost-update",
      text:
        say`${other.node} and ${own.node} each wrote the total of their own adds to the key ${
          token(own.key)
        } of ${own.store}, so they overwrote each other. Use one key per node, or compare-and-set.`,
      variant: "own-totals",
      facts: storeFacts(other, own),
    },
    steps: [storeStep(other), storeStep(own)],
  };
}

/**
 * Detects that the node replied with the last value that it had read from or
 * written to the store.
 */
function staleCopy(wrong: WrongRead): Explanation | undefined {
  const { run, read, node, result, end } = wrong;
  const { requests, updates } = StoreLog.of(run);
  const copy = requests.findLast((request) =>
    request.node === node && request.isOk && request.reply.ended <= end
  );
  if (copy?.value !== result) return undefined;
  const latest = updates.findLast(({ location, reply }) =>
    location === copy.location && reply.sent <= read.start
  );
  const absence = neverSent(run, {
    from: [node],
    to: serversOf(run),
    after: Math.max(copy.reply.ended, read.start - ROUNDING),
    until: end,
  });
  if (
    latest === undefined || absence === undefined ||
    latest.reply.id < copy.reply.id ||
    !wrong.isFixedBy(amountOf(latest.value) - result)
  ) return undefined;
  return {
    cause: {
      type: "stale-copy",
      text:
        say`${node} returned the last value that it had read from or written to ${copy.store} instead of reading the key again. By then, ${latest.node} had stored ${
          formatStoredValue(latest.value)
        }.`,
      facts: [absence, ...storeFacts(copy, latest)],
    },
    steps: [storeStep(copy), storeStep(latest)],
  };
}
