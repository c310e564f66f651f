/**
 * Describes an incorrect read of a counter. A cause is named only if correcting
 * it would make the read valid.
 *
 * @module
 */
import { eventFact } from "../../findings/facts.ts";
import { type Description, type Step } from "../../findings/finding.ts";
import { say } from "../../findings/sentence.ts";
import { clientStep, inHistoryOrder, observed } from "../../findings/steps.ts";
import { timeoutCause } from "../../findings/timeouts.ts";
import {
  changedTypeCause,
  operationSteps,
} from "../../findings/value_findings.ts";
import { displayValue } from "../../findings/words.ts";
import {
  type History,
  type Op,
  type Pair,
  pairs,
} from "../../history/history.ts";
import { mentionsTimeout } from "../../findings/failures.ts";
import { isInteger } from "@glomers/common";

/** The maximum number of adds that a finding's timeline shows. */
const MAX_STEPS = 3;

interface Add extends Pair {
  readonly delta: bigint;
}

/**
 * Returns the timeline of an incorrect read, and its cause if the history
 * proves one.
 *
 * @param event the completion of the read
 * @param isPossible checks whether the read would be valid with another value
 */
export function explainWrongRead(
  history: History,
  event: Op,
  isPossible: (sum: bigint) => boolean,
): Description {
  const explanation = isInteger(event.value)
    ? failedAdds(history, event, BigInt(event.value), isPossible)
    : changedType(event, isPossible);
  return { steps: [readStep(event)], ...explanation };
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
    ? { cause: changedTypeCause([observed(read, value)]) }
    : {};
}

/**
 * Tests whether the read would be valid if some failed adds had taken effect.
 */
function failedAdds(
  history: History,
  read: Op,
  value: bigint,
  isPossible: (sum: bigint) => boolean,
): Description {
  const failed = pairs(history).flatMap(({ invoke, complete }): Add[] =>
    invoke.f === "add" && invoke.index < read.index &&
      complete?.type === "fail" && isInteger(invoke.value)
      ? [{ invoke, complete, delta: BigInt(invoke.value) }]
      : []
  );
  const timedOut = failed.filter(({ complete }) =>
    complete !== undefined && mentionsTimeout(complete)
  );
  const candidates = [timedOut, failed].flatMap((group) => [
    ...group.toReversed().map((add) => [add]),
    group,
  ]);
  const counted = candidates.find((group) =>
    group.length > 0 && isPossible(value - total(group))
  );
  if (counted === undefined) return {};
  const subject = counted.length === 1
    ? `the failed add of ${total(counted)}`
    : `${counted.length} failed adds`;
  const cause = timeoutCause(counted);
  const shown = counted.slice(-MAX_STEPS).map(({ invoke }) => invoke);
  return {
    steps: inHistoryOrder([...operationSteps(history, shown), readStep(read)]),
    remarks: [say`The read would be valid if ${subject} had taken effect.`],
    facts: counted.map(({ invoke, complete }) => eventFact(complete ?? invoke)),
    ...(cause && { cause }),
  };
}

const total = (adds: readonly Add[]): bigint =>
  adds.reduce((sum, { delta }) => sum + delta, 0n);
