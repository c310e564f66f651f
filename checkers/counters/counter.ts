import {
  nothingRead,
  uncheckable,
  wrongOperations,
} from "../findings/anomalies.ts";
import { type Anomaly, type CheckResult, stricter } from "../result.ts";
import { countLeading } from "../util/count_leading.ts";
import { tellFailedAdds } from "./failed_adds.ts";
import { say, type Sentence, token } from "../findings/sentence.ts";
import { storiesOf, storyOf } from "../findings/build.ts";
import { tell } from "../findings/words.ts";
import { type History, type Op, pairs, who } from "../history.ts";
import { compare, integerOf, isInteger } from "../util/integers.ts";
import { stringifyJson } from "../util/json.ts";

/** Sums in a row; which of them there are is not kept any closer. */
export type Range = readonly [lower: bigint, upper: bigint];

/** What the sum may be: all that is certain, and any of what may have happened. */
export function acceptableSums(
  definite: bigint,
  maybe: readonly bigint[],
): Range[] {
  let acceptable: Range[] = [[definite, definite]];
  for (const delta of maybe) {
    acceptable = merge([
      ...acceptable,
      ...acceptable.map(([a, b]): Range => [a + delta, b + delta]),
    ]);
  }
  return acceptable;
}

/** An add that did not fail. */
interface Add {
  readonly delta: bigint;
  /** The index of its invocation. */
  readonly begin: number;
  readonly isAcknowledged: boolean;
}

/** The values that a counter can settle on after some adds. */
interface Sums {
  /** The value after the acknowledged adds alone. */
  readonly definite: bigint;
  readonly indeterminateCount: number;
  readonly acceptable: readonly Range[];
}

function sumsOf(initial: bigint, adds: readonly Add[]): Sums {
  let definite = initial;
  const indeterminate: bigint[] = [];
  for (const { delta, isAcknowledged } of adds) {
    if (isAcknowledged) definite += delta;
    else indeterminate.push(delta);
  }
  return {
    definite,
    indeterminateCount: indeterminate.length,
    acceptable: acceptableSums(definite, indeterminate),
  };
}

export interface CounterOptions {
  /**
   * Whether final reads must be equal.
   *
   * @default {false}
   */
  readonly checkConvergence?: boolean;
  /**
   * With what the counter begins.
   *
   * @default {0n}
   */
  readonly initial?: bigint;
}

/**
 * An eventually consistent counter, as Maelstrom's `pn-counter` and
 * `g-counter`: each final read is the sum of all acknowledged adds and of some
 * of those whose fate is unknown. Which of these, nodes must agree on only if
 * that is asked for: one may be on its way still.
 *
 * Reads before may be as old as they like. Beyond Maelstrom, they are no sum of
 * what nobody had begun to add.
 */
export function checkCounter(
  history: History,
  { checkConvergence = false, initial = 0n }: CounterOptions = {},
): CheckResult {
  const adds: Add[] = [];
  for (const { invoke, complete } of pairs(history)) {
    if (invoke.f !== "add") continue;
    if (complete?.type !== "fail" && !isInteger(invoke.value)) {
      return uncheckable(
        new Error(
          `${tell(invoke)} adds ${
            stringifyJson(invoke.value ?? null)
          }, which ` +
            "is no integer",
        ),
      );
    }
    if (complete?.type === "fail" || !isInteger(invoke.value)) continue;
    adds.push({
      delta: BigInt(invoke.value),
      begin: invoke.index,
      isAcknowledged: complete?.type === "ok",
    });
  }
  // An add that began after a read had ended can neither excuse nor fault it.
  const sumsByCount = new Map<number, Sums>();
  const sumsBefore = (index: number): Sums =>
    sumsByCount.getOrInsertComputed(
      countLeading(adds.length, (i) => adds[i].begin < index),
      (count) => sumsOf(initial, adds.slice(0, count)),
    );
  const { acceptable, indeterminateCount } = sumsBefore(Infinity);
  const reads = history.filter((op) =>
    op.f === "read" && op.type === "ok" && op.final === true
  );
  const isAcceptable = (read: Op, sum: number | bigint): boolean =>
    sumsBefore(read.index).acceptable.some(([a, b]) => a <= sum && sum <= b);
  const errors = reads.filter((read) =>
    !isInteger(read.value) || !isAcceptable(read, read.value)
  );
  const explanation = errors.slice(0, 3).map((read) =>
    explainFinalRead(read, sumsBefore(read.index))
  );
  const stories = storiesOf(
    history,
    {
      type: "wrong",
      count: errors.length,
      explanation,
      operations: errors.map(({ index }) => index),
    },
    (at) => ({
      headline: compared(errors[at].value, sumsBefore(errors[at].index)),
      ...tellFailedAdds(
        history,
        errors[at],
        (sum) => isAcceptable(errors[at], sum),
      ),
    }),
  );
  const result: CheckResult = {
    ...(stories.length > 0 && { stories }),
    ...(reads.length === 0
      ? nothingRead(
        "counter: no read that is marked as final was answered",
      )
      : { valid: errors.length === 0, explanation }),
    ...wrongOperations(errors, explanation),
    details: {
      errors: errors.map(({ index, process, value }) => ({
        index,
        process,
        value,
      })),
      finalReads: reads.map(({ value }) => value),
      acceptable: acceptable.map((range) => range.map(integerOf)),
    },
    forms: { errors: "list", finalReads: "list", acceptable: "list" },
  };
  const wrong = new Set(errors);
  const impossible = findImpossible(history, initial, wrong);
  const bounded = stricter(
    result,
    impossible,
    "reads before the last ones",
    storiesOf(history, impossible),
  );
  const pair = checkConvergence &&
    findDivergence(reads, indeterminateCount > 0);
  if (!pair) return bounded;
  const [first, other] = pair;
  const divergence = `counter: nodes did not agree in the end. ` +
    `${who(first)} read ${stringifyJson(first.value)} at op ${first.index}, ` +
    `${who(other)} ${stringifyJson(other.value)} at op ${other.index}`;
  const type = "divergence";
  const ops = [first.index, other.index];
  return stricter(
    bounded,
    { type, count: 1, explanation: [divergence], operations: ops },
    "whether nodes agree in the end",
    [storyOf(history, type, { ops, explanation: divergence })],
  );
}

function explainFinalRead(
  read: Op,
  { definite, acceptable, indeterminateCount }: Sums,
): string {
  const wanted = acceptable.map(([a, b]) => a === b ? `${a}` : `${a}..${b}`)
    .join(", ");
  return `counter: the final read at ${tell(read)} is ${
    stringifyJson(read.value)
  }, ` +
    `but the acknowledged adds sum up to ${definite}` +
    (indeterminateCount === 0
      ? ""
      : `, and with ${indeterminateCount} adds of unknown outcome to ${wanted}`);
}

/** How far a count is from what it should be. */
function compared(
  value: unknown,
  { definite, acceptable }: Sums,
): Sentence {
  if (!isInteger(value)) {
    return say`The final count is no number: ${token(value)}`;
  }
  const [[lowest]] = acceptable;
  const [, highest] = acceptable[acceptable.length - 1];
  const [word, right] = value < lowest
    ? ["too low", lowest]
    : value > highest
    ? ["too high", highest]
    : ["wrong", definite];
  return say`The final count is ${word}: ${
    token(value)
  } instead of ${`${right}`}`;
}

/**
 * Two final reads that differ. An add of unknown fate may land between the first
 * ones, but those that are made once more have it all.
 */
function findDivergence(
  reads: readonly Op[],
  hasUnknown: boolean,
): [Op, Op] | undefined {
  for (const isAgain of hasUnknown ? [true] : [false, true]) {
    const [first, ...others] = reads.filter(({ again }) =>
      (again === true) === isAgain
    );
    const other = others.find(({ value }) =>
      stringifyJson(value) !== stringifyJson(first.value)
    );
    if (other) return [first, other];
  }
  return undefined;
}

/**
 * Whether final reads differ, but perhaps only by adds of unknown fate that have
 * landed in between: then they are to be made once more, marked as `again`.
 */
export function isCounterLanding(history: History): boolean {
  const reads = history.filter(({ f, type, final }) =>
    f === "read" && type === "ok" && final === true
  );
  const hasUnknown = pairs(history).some(({ invoke, complete }) =>
    invoke.f === "add" && complete?.type !== "ok" && complete?.type !== "fail"
  );
  return hasUnknown && findDivergence(reads, false) !== undefined;
}

/**
 * Reads that are more than all that had been added, or begun to be, when they
 * ended, or less than all that was subtracted.
 */
function findImpossible(
  history: History,
  initial: bigint,
  known: ReadonlySet<Op>,
): Anomaly {
  const failed = new Set(
    pairs(history).filter(({ complete }) => complete?.type === "fail")
      .map(({ invoke }) => invoke),
  );
  let [least, most] = [initial, initial];
  const found: { readonly read: Op; readonly why: string }[] = [];
  for (const op of history) {
    const { f, type, value } = op;
    if (!isInteger(value)) continue;
    if (f === "add" && type === "invoke" && !failed.has(op)) {
      if (value < 0) least += BigInt(value);
      else most += BigInt(value);
    } else if (f === "read" && type === "ok" && !known.has(op)) {
      if (least <= value && value <= most) continue;
      found.push({
        read: op,
        why: `counter: the read that ended at ${tell(op)} is ${value}, but ` +
          `whatever had been begun to be added by then makes ${least} at ` +
          `least, and ${most} at most`,
      });
    }
  }
  return {
    type: "out-of-bounds",
    count: found.length,
    explanation: found.slice(0, 3).map(({ why }) => why),
    operations: found.map(({ read }) => read.index),
  };
}

/** Sorted ranges; those that touch become one. */
function merge(ranges: Range[]): Range[] {
  const result: [bigint, bigint][] = [];
  for (const [a, b] of ranges.sort((x, y) => compare(x[0], y[0]))) {
    const last = result.at(-1);
    if (last && a <= last[1] + 1n) last[1] = b > last[1] ? b : last[1];
    else result.push([a, b]);
  }
  return result;
}
