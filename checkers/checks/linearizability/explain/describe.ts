/**
 * Explains why the history of an object is not linearizable. Each explanation
 * is used only if a search or a direct argument proves it.
 *
 * @module
 */
import { list, say, type Sentence } from "../../../findings/sentence.ts";
import { capital, counted } from "@glomers/common";
import { type History } from "../../../history/history.ts";
import { failuresIn } from "../calls.ts";
import { type HistoryModel, type Shortcut } from "../model.ts";
import {
  describeState,
  intervalsOf,
  modelOf,
  type Part,
  type PartExplanation,
  type Placeable,
} from "../part.ts";
import { type PartDecision } from "../parts.ts";
import { Budget } from "./budget.ts";
import { type Argument, explainByCases, nounOf } from "./cases.ts";
import { isUnconditional, minimalConflict } from "./conflict.ts";
import { describeFailedWriters, findFailedWriters } from "./failed_writers.ts";
import { firstViolation, type Violation } from "./first_violation.ts";
import { stateKey } from "./optional_operations.ts";
import { describeRepeatedAppend, describeRepeatedRemoval } from "./repeated.ts";
import { proveStale } from "./stale_read.ts";
import {
  atKey,
  clauseOf,
  indicesOf,
  type Subject,
  timelineOf,
} from "./subject.ts";
import { hiddenDifference } from "../../../findings/differences.ts";

/** The maximum number of operations that a remark lists individually. */
const MAX_NAMED = 4;

/** A history and the settings with which it is checked. */
export interface CheckedHistory<State, Operation> {
  readonly history: History;
  readonly model: HistoryModel<State, Operation>;
  readonly isKeyed: boolean;
  /**
   * Whether the caller needs only the verdict. If so, the extra searches that
   * explain a violation are skipped.
   */
  readonly isProbe?: boolean;
}

/**
 * Attaches an explanation to each decision (the search result for one object)
 * that is invalid or undecided. Explanations are computed lazily, when they are
 * reported.
 *
 * @param complete the unfiltered version of `parts`, if the caller removed some
 * reads from `parts`
 */
export function withExplanations<State, Operation>(
  { history, model, isKeyed, isProbe = false }: CheckedHistory<
    State,
    Operation
  >,
  parts: readonly Part<Operation, State>[],
  decisions: readonly PartDecision[],
  complete: readonly Part<Operation, State>[] = parts,
): PartDecision[] {
  let failures: ReturnType<typeof failuresIn<State, Operation>> | undefined;
  return decisions.map((decision, i) => {
    if (decision.linearizable === true) return decision;
    const part = parts[i];
    const key = keyOf(part, isKeyed);
    const subject = { model: modelOf(model, part), key, calls: part.calls };
    const describe = (): PartExplanation => {
      if (decision.linearizable === "unknown") {
        return describeUndecided(subject);
      }
      if (isProbe) return { headline: noOrder(key) };
      failures ??= failuresIn(history, model, isKeyed);
      const failed = failures.get(part.key) ?? [];
      return withDifference(
        describeViolation(subject, decision, failed, complete[i].calls),
        part.calls,
      );
    };
    return { ...decision, describe: () => withKey(describe(), key) };
  });
}

/**
 * Returns the key of the object that a part's operations access, in the form in
 * which the history records it. Returns undefined if the history has no keys.
 */
export function keyOf(
  { calls: [first] }: Part<unknown, unknown>,
  isKeyed: boolean,
): unknown {
  const value = first?.invoke.value;
  return isKeyed && Array.isArray(value) ? value[0] : undefined;
}

/** Sets the key of an explanation, unless the key is undefined. */
export function withKey(
  explanation: PartExplanation,
  key: unknown,
): PartExplanation {
  return key === undefined ? explanation : { ...explanation, key };
}

/** Adds a remark if the timeline shortens two different values alike. */
function withDifference(
  explanation: PartExplanation,
  calls: readonly Placeable<unknown>[],
): PartExplanation {
  const { steps = [], remarks = [] } = explanation;
  const shown = new Set(steps.map(({ operation }) => operation));
  // A pair is a key and its value, or the arguments of a compare-and-set.
  const partsOf = (value: unknown): unknown[] =>
    Array.isArray(value) && value.length === 2
      ? value.flatMap(partsOf)
      : [value ?? null];
  const values = calls.map(({ invoke, complete }) => complete ?? invoke)
    .filter(({ index }) => shown.has(index))
    .flatMap(({ value }) => partsOf(value));
  const remark = hiddenDifference(values);
  return remark
    ? { ...explanation, remarks: [...remarks, remark] }
    : explanation;
}

function noOrder(key: unknown): Sentence {
  return say`No order of the operations${atKey(key)} explains their results`;
}

function describeViolation<State, Operation>(
  subject: Subject<State, Operation>,
  { stuck, shortcut, refutation, isBeyondSearch }: PartDecision,
  failures: readonly Placeable<Operation>[],
  allCalls: readonly Placeable<Operation>[],
): PartExplanation {
  const { model, key, calls } = subject;
  const stuckInvocations = new Set(stuck);
  const guess = calls.reduce(
    (earliest, { invoke, complete }) =>
      complete !== undefined && stuckInvocations.has(invoke)
        ? Math.min(earliest, complete.index)
        : earliest,
    Infinity,
  );
  // The states of a collection are large, so searching again for a violation
  // that the main search could not reach would only waste time and memory.
  const isHopeless = isBeyondSearch && model.result === undefined;
  const violation = isHopeless ? undefined : firstViolation(
    model,
    intervalsOf(calls),
    guess,
    new Budget(),
  );
  const last = violation && calls[violation.last];
  const writers = findFailedWriters(
    { ...subject, calls: allCalls },
    failures,
    new Budget(),
  );
  const byFailures = writers && describeFailedWriters(key, writers, last);
  if (byFailures !== undefined) return byFailures;
  const repeated = last && describeRepeatedRemoval(subject, last, failures);
  if (repeated !== undefined) return repeated;
  if (shortcut?.linearizable === false) {
    return describeWitnesses(subject, shortcut);
  }
  const witnessed = refutation && describeWitnesses(subject, refutation);
  if (violation === undefined) return witnessed ?? { headline: noOrder(key) };
  return describeRepeatedAppend(subject, violation, failures, new Budget()) ??
    describeStaleRead(subject, violation) ??
    describeConflict(subject, violation) ??
    witnessed ??
    describePrefix(subject, violation);
}

/** Describes a violation that was found without a search. */
function describeWitnesses<State, Operation>(
  { key, calls }: Subject<State, Operation>,
  { why, stuck }: Shortcut,
): PartExplanation {
  const witnesses = stuck.map((id) => calls[id]);
  return {
    headline: say`${capital(why)}${atKey(key)}`,
    steps: timelineOf(witnesses, key),
    operations: indicesOf(witnesses),
  };
}

function describeStaleRead<State, Operation>(
  { model, key, calls }: Subject<State, Operation>,
  violation: Violation<Operation>,
): PartExplanation | undefined {
  const read = calls[violation.last];
  const isRead = model.isRead?.(read.operation) === true &&
    read.complete?.type === "ok";
  const proof = isRead ? proveStale(model, violation, new Budget()) : undefined;
  if (proof === undefined) return undefined;
  const overwriter = calls[proof.overwriter];
  const writers = proof.writer === undefined ? [] : [calls[proof.writer]];
  const shown = [...writers, overwriter, read];
  const write = nounOf(overwriter, shown);
  return {
    called: "stale",
    headline: say`Stale read: ${clauseOf(read, key, false)}`,
    remarks: [
      say`A newer value had been acknowledged: ${write} completed before the read began.`,
    ],
    steps: timelineOf(shown, key),
    operations: indicesOf([overwriter, read]),
  };
}

function describeConflict<State, Operation>(
  subject: Subject<State, Operation>,
  violation: Violation<Operation>,
): PartExplanation | undefined {
  const { model, key, calls } = subject;
  const conflict = minimalConflict(model, violation, new Budget());
  if (conflict === undefined) return undefined;
  const members = conflict.map((id) => calls[id]);
  const others = members.slice(0, -1);
  const clause = clauseOf(calls[violation.last], key);
  // A plain write is possible in every state, so it cannot be wrong. Any other
  // operation in the conflict could be the faulty one.
  const isSingledOut = others.every(({ operation }) =>
    isUnconditional(model, operation)
  );
  const { remarks, involved } = proveConflict(subject, violation, conflict);
  // Count every other operation that the timeline shows, including those that
  // are not members of the conflict.
  const otherCount = new Set(involved).size - 1;
  const headline = isSingledOut
    ? say`${clause}, which is impossible`
    : say`${clause}, which conflicts with ${
      counted(otherCount, "other operation")
    }`;
  return {
    headline,
    remarks,
    steps: timelineOf(involved.map((id) => calls[id]), key),
    operations: indicesOf(members),
  };
}

/**
 * Returns the most specific argument that shows why the operations of a
 * conflict cannot be linearized.
 */
function proveConflict<State, Operation>(
  subject: Subject<State, Operation>,
  violation: Violation<Operation>,
  conflict: readonly number[],
): Argument {
  const unreachable = unreachableState(subject, violation);
  if (unreachable) return { remarks: [unreachable], involved: conflict };
  const source = latestSource(subject, violation);
  const involved = [...new Set([...conflict, source ?? violation.last])];
  const cases = explainByCases(subject, violation, conflict) ??
    explainByCases(subject, violation, involved);
  if (cases !== undefined) return cases;
  const anyOthers = "regardless of which other operations took effect";
  if (involved.length > MAX_NAMED) {
    const remark =
      say`No order allows all ${conflict.length} operations below, ${anyOthers}.`;
    return { remarks: [remark], involved: conflict };
  }
  const shown = involved.map((id) => subject.calls[id]);
  const names = conflict.map((id) => nounOf(subject.calls[id], shown));
  const together = names.length > 1 ? " together" : "";
  const remark = say`No order allows ${list(names)}${together}, ${anyOthers}.`;
  return { remarks: [remark], involved };
}

/**
 * Returns the most recently invoked operation whose result makes the
 * violation's last operation possible.
 */
function latestSource<State, Operation>(
  { model }: Subject<State, Operation>,
  { intervals, last }: Violation<Operation>,
): number | undefined {
  const source = intervals.findLastIndex(({ operation }, id) => {
    const state = model.result?.(operation);
    return id !== last && state !== undefined &&
      model.step(state, intervals[last].operation) !== undefined;
  });
  return source < 0 ? undefined : source;
}

/**
 * Returns a remark if the last operation needs a state that no operation
 * produces.
 */
function unreachableState<State, Operation>(
  { model }: Subject<State, Operation>,
  { intervals, last }: Violation<Operation>,
): Sentence | undefined {
  const needed = model.onlyIn?.(intervals[last].operation);
  if (needed === undefined) return undefined;
  const neededKey = stateKey(model, needed);
  const mayBeNeeded = (state: State | undefined): boolean =>
    state === undefined || stateKey(model, state) === neededKey;
  const isProduced = intervals.some(({ operation }, id) =>
    id !== last && model.isRead?.(operation) !== true &&
    mayBeNeeded(model.result?.(operation))
  );
  if (isProduced || mayBeNeeded(model.init)) return undefined;
  return say`This requires that ${
    describeState(model, needed)
  }, but the recorded outcomes allow no earlier write of that value.`;
}

/**
 * Describes where the history becomes invalid, without blaming a particular
 * operation.
 */
function describePrefix<State, Operation>(
  { key, calls }: Subject<State, Operation>,
  { last }: Violation<Operation>,
): PartExplanation {
  return {
    headline: noOrder(key),
    remarks: [say`The violation occurred no later than this operation:`],
    steps: timelineOf([calls[last]], key),
  };
}

function describeUndecided<State, Operation>(
  { key, calls }: Subject<State, Operation>,
): PartExplanation {
  const indeterminate = calls.filter(({ complete }) => complete === undefined);
  const total = counted(calls.length, "operation");
  return {
    headline: say`Undecided${atKey(key)}: the search for an order was stopped`,
    remarks: [
      say`The object has ${total}, ${indeterminate.length} of them indeterminate. To make the search cheaper, use fewer clients or more keys, or reduce the number of timeouts.`,
    ],
  };
}
