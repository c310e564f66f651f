/**
 * Diagnoses why a read of a counter returned an incorrect value. Each possible
 * cause has a function that tests it against the history.
 *
 * @module
 */
import { eventFact } from "../findings/facts.ts";
import { type Description, type Step } from "../findings/finding.ts";
import { say, type Sentence } from "../findings/sentence.ts";
import { clientStep, inHistoryOrder, observed } from "../findings/steps.ts";
import { timeoutCause } from "../findings/timeouts.ts";
import {
  changedTypeCause,
  operationSteps,
} from "../findings/value_findings.ts";
import { displayValue } from "../findings/words.ts";
import { type History, type Op, type Pair, pairs } from "../history.ts";
import { mentionsTimeout } from "../run/failures.ts";
import { compare, isInteger } from "../util/integers.ts";

/**
 * The maximum number of adds, and separately of reads, that a finding's
 * timeline shows.
 */
const MAX_STEPS = 3;

/**
 * The minimum number of acknowledged adds that is required before a pattern in
 * the reads is reported. With fewer adds, the pattern may be a coincidence.
 */
const MIN_ADDS_FOR_PATTERN = 5;

/**
 * The maximum number of optional adds, which a read may or may not include. The
 * search tries every subset of these adds, so it gives up above this limit.
 */
const MAX_OPTIONAL_ADDS = 6;

interface Add extends Pair {
  readonly delta: bigint;
}

interface Read {
  readonly invoke: Op;
  readonly complete: Op;
  /** The value that was read, minus the initial value. */
  readonly change: bigint;
}

/** A wrong read and its context. */
interface WrongRead {
  readonly history: History;
  readonly read: Read;
  /** All successful reads of integers. */
  readonly reads: readonly Read[];
  /** All adds, whatever their outcome. */
  readonly adds: readonly Add[];
  /**
   * Checks whether the read would be valid if it had returned the initial value
   * plus `change`.
   */
  readonly allows: (change: bigint) => boolean;
}

/**
 * Returns the timeline of an incorrect read, and its likely cause if one is
 * found.
 *
 * @param event the completion of the read
 * @param isPossible checks whether the read would be valid with another value
 */
export function explainWrongRead(
  history: History,
  event: Op,
  initial: bigint,
  isPossible: (sum: bigint) => boolean,
): Description {
  const adds: Add[] = [];
  const reads: Read[] = [];
  for (const { invoke, complete } of pairs(history)) {
    if (invoke.f === "add" && isInteger(invoke.value)) {
      adds.push({ invoke, complete, delta: BigInt(invoke.value) });
    } else if (invoke.f === "read" && complete?.type === "ok") {
      if (!isInteger(complete.value)) continue;
      const change = BigInt(complete.value) - initial;
      reads.push({ invoke, complete, change });
    }
  }
  const steps = [readStep(event)];
  const read = reads.find(({ complete }) => complete.index === event.index);
  if (read === undefined) return { steps, ...changedType(event, isPossible) };
  const wrong: WrongRead = {
    history,
    read,
    reads,
    adds,
    allows: (change) => isPossible(initial + change),
  };
  // A pattern in many reads is stronger evidence than the value of a single
  // read.
  const explanation = onlyOwnAdds(wrong) ?? onlyLastDelta(wrong) ??
    failedAdds(wrong) ?? appliedTwice(wrong) ?? onlyIncrements(wrong);
  return { steps, ...explanation };
}

/** Returns the timeline step that shows the completion of a read. */
export function readStep(read: Op): Step {
  const value = read.value ?? null;
  return clientStep(
    read,
    say`read ${displayValue(value)}`,
    observed(read, value),
  );
}

function changedType(
  read: Op,
  isPossible: (sum: bigint) => boolean,
): Description {
  const { value } = read;
  const isRightAsNumber = typeof value === "string" && /^-?\d+$/.test(value) &&
    isPossible(BigInt(value));
  return isRightAsNumber
    ? { cause: changedTypeCause(value, [observed(read, value)]) }
    : {};
}

/**
 * Tests whether each node's last read is the sum of only the adds that the same
 * node handled.
 */
function onlyOwnAdds(
  { read, reads, adds }: WrongRead,
): Description | undefined {
  const lastReads = new Map(reads.map((last) => [last.invoke.node, last]));
  lastReads.set(read.invoke.node, read);
  if (lastReads.size < 2 || lastReads.has(undefined)) return undefined;
  const samples = [...lastReads.values()];
  const isOwnSum = (sample: Read): boolean => {
    const nodeAdds = adds.filter(({ invoke }) =>
      invoke.node === sample.invoke.node
    );
    return isExactSum(sample, nodeAdds);
  };
  const nonzero = samples.filter(({ change }) => change !== 0n);
  if (nonzero.length < 2 || !samples.every(isOwnSum)) return undefined;
  const shown = [...new Set([read, ...samples])].slice(0, MAX_STEPS);
  return {
    steps: inHistoryOrder(shown.map(({ complete }) => readStep(complete))),
    ...causedBy(
      "only-own-adds",
      say`Each node returned the sum of only the adds that it handled itself. Every node must also count the adds of the other nodes.`,
      samples.map(({ complete }) => complete),
    ),
  };
}

/**
 * Checks whether a linearizable counter that received only these adds could
 * have returned the read's value.
 */
function isExactSum(read: Read, adds: readonly Add[]): boolean {
  const effective = begunBefore(read, adds).filter((add) => !hasFailed(add));
  const isRequired = ({ complete }: Add): boolean =>
    complete?.type === "ok" && complete.index < read.invoke.index;
  const optional = effective.filter((add) => !isRequired(add));
  if (optional.length > MAX_OPTIONAL_ADDS) return false;
  let sums = [total(effective.filter(isRequired))];
  for (const { delta } of optional) {
    sums = sums.flatMap((sum) => [sum, sum + delta]);
  }
  return sums.includes(read.change);
}

/** Tests whether adds replace the counter's value instead of increasing it. */
function onlyLastDelta(wrong: WrongRead): Description | undefined {
  const { read, reads, adds } = wrong;
  const acknowledged = begunBefore(read, adds).filter(isAcknowledged);
  if (acknowledged.length < MIN_ADDS_FOR_PATTERN) return undefined;
  const deltas = new Set([0n, ...adds.map(({ delta }) => delta)]);
  const changes = new Set(reads.map(({ change }) => change));
  const isVaried = changes.difference(new Set([0n])).size > 1;
  if (!isVaried || !changes.isSubsetOf(deltas)) return undefined;
  const nodeAdds = acknowledged.filter(({ invoke }) =>
    invoke.node === read.invoke.node
  );
  const last = [nodeAdds.at(-1), acknowledged.at(-1)]
    .find((add) => add?.delta === read.change);
  return last && {
    steps: timeline(wrong, [last]),
    ...causedBy(
      "only-last-delta",
      say`Every nonzero read returned a single delta instead of a sum. Check that an add increases the counter rather than replacing its value.`,
      [last.invoke, read.complete],
    ),
  };
}

/**
 * Tests whether the read would be valid if some failed adds had taken effect.
 */
function failedAdds(wrong: WrongRead): Description | undefined {
  const { read, adds, allows } = wrong;
  const failed = begunBefore(read, adds).filter(hasFailed);
  const timedOut = failed.filter(({ complete }) =>
    complete !== undefined && mentionsTimeout(complete)
  );
  const candidates = [timedOut, failed].flatMap((group) => [
    ...group.toReversed().map((add) => [add]),
    group,
  ]);
  const counted = candidates.find((group) =>
    group.length > 0 && allows(read.change - total(group))
  );
  if (counted === undefined) return undefined;
  const subject = counted.length === 1
    ? `the failed add of ${total(counted)}`
    : `${counted.length} failed adds`;
  const cause = timeoutCause(counted);
  return {
    steps: timeline(wrong, counted),
    remarks: [say`The read would be valid if ${subject} had taken effect.`],
    facts: counted.map(({ invoke, complete }) => eventFact(complete ?? invoke)),
    ...(cause && { cause }),
  };
}

/**
 * Tests whether the read exceeds the sum of all adds because some adds were
 * applied more than once. Losing a negative add would also raise the value, so
 * the test applies only if all adds are nonnegative.
 */
function appliedTwice(wrong: WrongRead): Description | undefined {
  const { read, reads, adds } = wrong;
  const begun = begunBefore(read, adds);
  if (begun.some(({ delta }) => delta < 0n)) return undefined;
  if (read.change <= total(begun)) return undefined;
  const startsElsewhere = reads.some(({ complete, change }) =>
    change !== 0n && complete.index < (adds.at(0)?.invoke.index ?? Infinity)
  );
  const effective = begun.filter((add) => !hasFailed(add) && add.delta > 0n);
  if (startsElsewhere || effective.length === 0) return undefined;
  const sum = total(effective);
  const excess = read.change - sum;
  // Repeating an add of 1 can produce any number. An excess larger than the sum
  // therefore counts as evidence only if it is a multiple of the sum, or if an
  // earlier read returned a plausible value.
  const wasPlausible = reads.some(({ complete, change }) =>
    complete.index < read.complete.index && change > 0n && change <= sum
  );
  if (excess > sum && excess % sum !== 0n && !wasPlausible) return undefined;
  const repeated = addsWithSum(effective, excess);
  if (repeated === undefined) return undefined;
  const amount = excess % sum === 0n
    ? `${read.change / sum} times the sum of all adds`
    : `${excess} more than the sum of all adds`;
  return {
    // If several adds have the same delta, the history does not show which of
    // them was repeated.
    steps: timeline(wrong, isUnambiguous(repeated, effective) ? repeated : []),
    ...causedBy(
      "applied-twice",
      say`The read counts ${amount}, as if adds were applied more than once. Check that retrying an add or merging a state twice has no further effect.`,
      [read.complete],
    ),
  };
}

/**
 * Greedily searches for adds whose deltas total `sum`. Returns those adds if
 * each is used once, an empty list if some add must be used several times, and
 * undefined if the search finds no combination.
 */
function addsWithSum(adds: readonly Add[], sum: bigint): Add[] | undefined {
  const descending = adds.toSorted((a, b) => compare(b.delta, a.delta));
  let rest = sum % total(adds);
  const chosen: Add[] = [];
  for (const add of descending) {
    if (add.delta > rest) continue;
    chosen.push(add);
    rest -= add.delta;
  }
  if (rest === 0n) return sum < total(adds) ? chosen : [];
  const repeated = descending.find(({ delta }) => sum % delta === 0n);
  return repeated && [];
}

/**
 * Checks whether `chosen` is a single add whose delta is smaller than all
 * others, so that no other adds could explain the same excess.
 */
function isUnambiguous(chosen: readonly Add[], adds: readonly Add[]): boolean {
  if (chosen.length !== 1) return false;
  const [add] = chosen;
  return adds.every((other) => other === add || other.delta > add.delta);
}

/** Tests whether the read is the sum of the positive adds alone. */
function onlyIncrements(wrong: WrongRead): Description | undefined {
  const { read, adds } = wrong;
  const decrements = begunBefore(read, adds)
    .filter((add) => add.delta < 0n && isAcknowledged(add));
  const increments = adds.filter(({ delta }) => delta > 0n);
  if (decrements.length < 2 || read.change === 0n) return undefined;
  if (!isExactSum(read, increments)) return undefined;
  return {
    steps: timeline(wrong, decrements),
    ...causedBy(
      "only-increments",
      say`The read equals the sum of the positive adds alone. Check how negative deltas are applied and merged.`,
      [read.complete],
    ),
  };
}

function causedBy(
  type: string,
  text: Sentence,
  events: readonly Op[],
): Description {
  return { cause: { type, text, facts: events.map(eventFact) } };
}

/**
 * Returns the steps for the last few of the given adds and for the wrong read.
 */
function timeline({ history, read }: WrongRead, adds: readonly Add[]): Step[] {
  const shown = adds.slice(-MAX_STEPS).map(({ invoke }) => invoke);
  return inHistoryOrder([
    ...operationSteps(history, shown),
    readStep(read.complete),
  ]);
}

/** Returns the adds that began before a read completed. */
const begunBefore = (read: Read, adds: readonly Add[]): Add[] =>
  adds.filter(({ invoke }) => invoke.index < read.complete.index);

const hasFailed = ({ complete }: Add): boolean => complete?.type === "fail";

const isAcknowledged = ({ complete }: Add): boolean => complete?.type === "ok";

const total = (adds: readonly Add[]): bigint =>
  adds.reduce((sum, { delta }) => sum + delta, 0n);
