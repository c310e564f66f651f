/**
 * Explains a conflict by case analysis. A conflict is a small set of operations
 * that cannot be linearized. Each case covers some of the possible orders and
 * gives the state in which the next operation is impossible.
 *
 * @module
 */
import { functionOf } from "../../../findings/deletes.ts";
import { say, type Sentence } from "../../../findings/sentence.ts";
import { who } from "../../../history/history.ts";
import { describeState, type Placeable } from "../part.ts";
import { type DeadEnd, deadEnds } from "./dead_ends.ts";
import { type Violation } from "./first_violation.ts";
import { type Subject } from "./subject.ts";

/**
 * The maximum number of cases. An explanation with more cases is hard to read.
 */
const MAX_CASES = 3;
/** The largest number of operations that the cases may involve. */
const MAX_OPERATIONS = 6;

/** An argument that the operations of a conflict cannot be linearized. */
export interface Argument {
  /** The sentences of the argument, such as one for each case. */
  readonly remarks: readonly Sentence[];
  /**
   * The indices in `Subject.calls` of the conflicting operations and of any
   * other operations that the argument mentions.
   */
  readonly involved: readonly number[];
}

/** A group of possible orders that all fail for the same reason. */
interface Case {
  /**
   * The operation that this case puts first at the point where the possible
   * orders diverge.
   */
  readonly first: number;
  /** The operation that is impossible. */
  readonly next: number;
  /** A clause that describes the state just before the impossible operation. */
  readonly state: string;
}

/**
 * Builds a case analysis of a conflict. Returns undefined if it would need too
 * many cases or operations.
 */
export function explainByCases<State, Operation>(
  subject: Subject<State, Operation>,
  { intervals }: Violation<Operation>,
  conflict: readonly number[],
): Argument | undefined {
  const { model, calls } = subject;
  const ends = deadEnds(model, intervals, conflict);
  if (ends === undefined) return undefined;
  const orders = ends.map(({ order, next }) => [...order, next]);
  const fork = orders[0].findIndex((id, i) =>
    orders.some((order) => order[i] !== id)
  );
  const failures: Case[] = ends.map(({ state, next }, i) => ({
    first: orders[i][fork],
    next,
    state: describeState(model, state),
  }));
  const isUniform = endAlike(failures);
  const groups = isUniform
    ? [failures]
    : [...Map.groupBy(failures, ({ first }) => first).values()];
  if (groups.length > MAX_CASES || !groups.every(endAlike)) return undefined;

  const cases = groups.map(([representative]) => representative);
  const involved = [
    ...new Set([
      ...conflict,
      ...ends.flatMap((end) => sourcesOfState(subject, end)),
      ...isUniform ? [] : cases.map(({ first }) => first),
    ]),
  ];
  if (involved.length > MAX_OPERATIONS) return undefined;
  const shown = involved.map((id) => calls[id]);
  const name = (id: number): string => nounOf(calls[id], shown);
  const remarks = cases.map(({ first, next, state }) => {
    if (isUniform) return say`In every order, ${state} before ${name(next)}.`;
    const when = first === next ? "at that point" : `before ${name(next)}`;
    return say`If ${name(first)} comes first, ${state} ${when}.`;
  });
  return { remarks, involved };
}

function endAlike([first, ...others]: readonly Case[]): boolean {
  return others.every(({ next, state }) =>
    next === first.next && state === first.state
  );
}

/** Returns the operations that produced the state in which an order ends. */
function sourcesOfState<State, Operation>(
  { model, calls }: Subject<State, Operation>,
  { order }: DeadEnd<State>,
): readonly number[] {
  const lastOverwrite = order.findLastIndex((id) =>
    model.result?.(calls[id].operation) !== undefined
  );
  return order.slice(Math.max(0, lastOverwrite))
    .filter((id) => model.isRead?.(calls[id].operation) !== true);
}

/** Returns a noun phrase that identifies an operation among those shown. */
export function nounOf(
  call: Placeable<unknown>,
  shown: readonly Placeable<unknown>[],
): string {
  const { invoke } = call;
  const similar = shown.filter((other) =>
    functionOf(other.invoke) === functionOf(invoke) &&
    other.invoke.process === invoke.process
  ).sort((a, b) => a.invoke.index - b.invoke.index);
  const ordinal = similar.length > 1
    ? `${ORDINALS[similar.indexOf(call)]} `
    : "";
  return `the ${ordinal}${functionOf(invoke)} by ${who(invoke)}`;
}

/**
 * The ordinals that distinguish similar operations. An argument involves at
 * most {@linkcode MAX_OPERATIONS} operations.
 */
const ORDINALS = ["first", "second", "third", "fourth", "fifth", "sixth"];
