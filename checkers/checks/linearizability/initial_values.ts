/**
 * Infers the initial value of each key from the operations that could have run
 * first. This is needed when the database already contained data before the
 * history began.
 *
 * @module
 */
import { type History } from "../../history/history.ts";
import { type CheckResult } from "../../findings/result.ts";
import { withoutType } from "../../findings/types_differ.ts";
import { failuresIn } from "./calls.ts";
import { type HistoryModel } from "./model.ts";
import {
  decide,
  type Part,
  type PartDecision,
  type Placeable,
} from "./parts.ts";
import { type Limits } from "./search/search.ts";

/** A verdict that rests on initial values inferred from the history. */
export interface Inferred {
  readonly result: CheckResult;
  /** Candidates for a single initial value that all keys share. */
  readonly candidates: readonly unknown[];
}

/**
 * Functions that report what an operation reveals about the state. Each
 * function returns undefined if the operation reveals nothing.
 */
export interface Traces<Operation> {
  /** Returns the only state that explains the operation's result. */
  readonly found?: (operation: Operation) => string | undefined;
  /**
   * Returns the state after the operation, if it does not depend on the
   * previous state.
   */
  readonly left?: (operation: Operation) => string | undefined;
}

/**
 * The operations and initial state of each key, and the search result for each
 * key.
 */
export interface Decided<Operation> {
  readonly parts: readonly Part<Operation, string>[];
  readonly decisions: readonly PartDecision[];
  /**
   * The plausible initial states of the first key for which an inferred state
   * replaced the model's default.
   */
  readonly candidates: readonly string[];
}

/**
 * The state of a key that holds 0. The register model and the key-value model
 * both represent it as this string.
 */
const ZERO = "0";

/** The maximum number of keys, and of values, that a note lists. */
const SHOWN = 8;

/**
 * Checks each key starting from the model's initial state and, if that fails,
 * from each initial state that an operation observed. If no initial state makes
 * a key valid, the state that allows the longest valid order is kept, because
 * it gives the most plausible explanation.
 *
 * @param fromInit the decisions for the model's own initial state
 */
export function decideFromAnyStart<Operation>(
  history: History,
  model: HistoryModel<string, Operation>,
  traces: Traces<Operation>,
  original: readonly Part<Operation, string>[],
  isKeyed: boolean,
  limits: Limits,
  fromInit: readonly PartDecision[],
): Decided<Operation> {
  const parts = [...original];
  const decisions = [...fromInit];
  const unexplained = (): number[] =>
    [...parts.keys()].filter((i) => decisions[i].linearizable !== true);
  if (unexplained().length === 0) return { parts, decisions, candidates: [] };

  const hadViolation = decisions.some(isViolation);
  const failures = failuresIn(history, model, isKeyed);
  const starts = new Map(
    unexplained().map((i) => {
      const failed = failures.get(parts[i].key) ?? [];
      return [i, plausibleStarts(model, traces, parts[i], failed)];
    }),
  );
  for (let round = 0;; round++) {
    const attempts = unexplained().flatMap((i) => {
      const init = starts.get(i)?.[round];
      return init === undefined ? [] : [{ i, part: { ...parts[i], init } }];
    });
    if (attempts.length === 0) break;
    const results = decide(model, attempts.map(({ part }) => part), limits);
    for (const [position, { i, part }] of attempts.entries()) {
      if (!isBetter(results[position], decisions[i])) continue;
      parts[i] = part;
      decisions[i] = results[position];
    }
  }
  // `decide` skips the keys that need a long search once any key has a
  // violation. If an inferred initial value has removed that violation, the
  // skipped keys must be searched now.
  if (hadViolation && !decisions.some(isViolation)) {
    const hard = unexplained();
    decide(model, hard.map((i) => parts[i]), limits)
      .forEach((decision, position) => decisions[hard[position]] = decision);
  }
  const changed = parts.findIndex(({ init }) => init !== undefined);
  return { parts, decisions, candidates: starts.get(changed) ?? [] };
}

function isViolation({ linearizable }: PartDecision): boolean {
  return linearizable === false;
}

/**
 * Checks whether `next` is better than `best`. A valid result is better than an
 * undecided one, which is better than an invalid one. If the verdicts are
 * equal, the result that linearized more operations is better.
 */
function isBetter(next: PartDecision, best: PartDecision): boolean {
  if (next.linearizable === best.linearizable) {
    // A violation beyond the search has no order, but lies after any that has.
    if (next.isBeyondSearch || best.isBeyondSearch) return !best.isBeyondSearch;
    return next.order.length > best.order.length;
  }
  return next.linearizable === true || isViolation(best);
}

/**
 * Returns the observed initial states of a key, except for values that more
 * likely came from a write in the history. Such a write either is recorded as
 * failed or wrote the same value with a different type, such as 2 instead of
 * "2". Reading such a value should be reported as a violation rather than
 * explained by an initial value.
 */
function plausibleStarts<Operation>(
  model: HistoryModel<string, Operation>,
  traces: Traces<Operation>,
  part: Part<Operation, string>,
  failures: readonly Placeable<Operation>[],
): string[] {
  // Ignore failed compare-and-sets, because they usually failed the comparison
  // and therefore wrote nothing.
  const failed = new Set(failures.filter(({ invoke }) => invoke.f !== "cas"));
  const writers = [...part.calls, ...failed];
  const hasOtherSource = (state: string, end: number): boolean =>
    writers.some((writer) => {
      if (writer.invoke.index > end) return false;
      const written = traces.left?.(writer.operation);
      if (written === undefined) return false;
      if (written === state) return failed.has(writer);
      return withoutType(written) === withoutType(state);
    });
  return [...observedStarts(model, part, traces)]
    .filter(([state]) => state !== model.init)
    .filter(([state, end]) => state === ZERO || !hasOtherSource(state, end))
    .map(([state]) => state);
}

/**
 * Returns the states that were observed by operations that could have run
 * first. Each state comes with the index at which the first operation to
 * observe it completed.
 */
function observedStarts<Operation>(
  { isRead }: HistoryModel<string, Operation>,
  { calls }: Part<Operation, string>,
  { found }: Traces<Operation>,
): ReadonlyMap<string, number> {
  const informative = calls.filter(({ operation, complete }) =>
    complete !== undefined &&
    (found?.(operation) !== undefined || !isRead?.(operation))
  );
  const firstEnd = informative.reduce(
    (first, { complete }) => Math.min(first, complete?.index ?? Infinity),
    Infinity,
  );
  const ends = new Map<string, number>();
  for (const { operation, invoke, complete } of informative) {
    const state = found?.(operation);
    if (state === undefined || invoke.index > firstEnd) continue;
    const end = complete?.index ?? Infinity;
    ends.set(state, Math.min(end, ends.get(state) ?? Infinity));
  }
  return ends;
}

/** Returns a note that lists the inferred initial values, if there are any. */
export function initialValueNotes<Operation>(
  parts: readonly Part<Operation, string>[],
  show: (init: string) => string = String,
): string[] {
  const assumed = parts.filter(({ init }) => init !== undefined);
  if (assumed.length === 0) return [];
  const values = [...Map.groupBy(assumed, ({ init }) => init)].map(
    ([init = "", group]) => {
      const keys = group.flatMap(({ key }) => key ?? []);
      const where = keys.length === 0 ? "" : ` (key ${listed(keys, "keys")})`;
      return `${show(init)}${where}`;
    },
  );
  return [
    `The initial value is assumed to be ${
      listed(values, "values")
    }, based on ` +
    "what the first operations observed. To specify the initial value, use " +
    "--initial (or the `initial` option in code).",
  ];
}

function listed(items: readonly string[], noun: string): string {
  const more = items.length > SHOWN ? `, ... (${items.length} ${noun})` : "";
  return items.slice(0, SHOWN).join(", ") + more;
}
