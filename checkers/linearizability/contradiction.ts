/**
 * Which few operations contradict each other, where all of them have no order.
 *
 * @module
 */
import { stringifyJson } from "../util/json.ts";
import { type Interval, type Model } from "./model.ts";
import { numbered } from "./search/linearize.ts";
import { type Limits, search } from "./search/search.ts";

/** Among more operations nobody waits for the few. */
const MOST_OPERATIONS = 3000;
/** So many searches are made, each with so little. */
const SEARCHES = 400;
const LIMITS: Limits = { configurations: 3000, bytes: 50_000_000 };
/** So many operations that could help, but don't, are named. */
const HELPERS = 3;
/** So many states the object may have had before. */
const STARTS = 12;

/** What can't be, whatever else happened. */
export interface Contradiction {
  /**
   * Operations that have no order, none of which can be left out; and those
   * that could help them, if they are few.
   */
  readonly operations: readonly number[];
  /** Whether no other operation could help these. */
  readonly isAlone: boolean;
}

/**
 * Looks for the last few operations that have no order, whatever was before
 * them; then leaves out all that are not needed. What is left out may have
 * happened at any time after it began, or never.
 *
 * @param intervals operations that have no order
 * @returns undefined if it takes too many of them
 */
export function contradictionIn<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
): Contradiction | undefined {
  const begins = intervals.map(({ begin }) => begin).sort((a, b) => b - a);
  for (let size = 2;; size *= 2) {
    const isAll = size >= begins.length;
    const since = isAll ? -Infinity : begins[size - 1];
    const ids = [...intervals.keys()]
      .filter((id) => (intervals[id].end ?? Infinity) >= since);
    if (ids.length > MOST_OPERATIONS) return undefined;
    const few = new Few(model, ids.map((id) => intervals[id]), since);
    const found = few.contradiction();
    if (found !== undefined) {
      return { ...found, operations: found.operations.map((i) => ids[i]) };
    }
    if (isAll) return undefined;
  }
}

/** The operations since some time. */
class Few<State, Operation> {
  readonly #needs: readonly (string | number | undefined)[];
  readonly #leaves: readonly (string | number | undefined)[];
  /** Whether it is known in which states each can happen. */
  readonly #isTold: readonly boolean[];
  #searches = 0;

  /**
   * @param since what began before may have happened before, so that nothing
   * follows from it; nothing did if this is infinite
   */
  constructor(
    private readonly model: Model<State, Operation>,
    private readonly intervals: readonly Interval<Operation>[],
    private readonly since: number,
  ) {
    const { lost } = model;
    const nameOf = (state: State | undefined) =>
      state === undefined
        ? undefined
        : model.key?.(state) ?? stringifyJson(state);
    this.#needs = intervals.map((it) => nameOf(model.onlyIn?.(it.operation)));
    this.#leaves = intervals.map((it) => nameOf(model.result?.(it.operation)));
    this.#isTold = intervals.map(({ operation }, id) =>
      lost !== undefined &&
      (this.#needs[id] !== undefined ||
        this.#leaves[id] !== undefined &&
          model.step(lost, operation) !== undefined)
    );
  }

  contradiction(): Contradiction | undefined {
    const { intervals, since } = this;
    let kept = [...intervals.keys()].filter((id) =>
      intervals[id].end !== undefined && intervals[id].begin >= since
    );
    if (!this.#haveNoOrder(kept)) return undefined;
    for (let size = kept.length; size > 0; size >>= 1) {
      for (let at = 0; at < kept.length;) {
        const fewer = kept.toSpliced(at, size);
        if (this.#haveNoOrder(fewer)) kept = fewer;
        else at += size;
      }
    }
    const helpers = this.#helpers(kept);
    const isAlone = helpers.length <= HELPERS;
    const operations = isAlone ? [...kept, ...helpers] : kept;
    return { operations, isAlone };
  }

  /** Whether some operations have no order, wherever the others stand. */
  #haveNoOrder(kept: readonly number[]): boolean {
    const { model, intervals } = this;
    const helpers = this.#helpers(kept);
    const starts = this.#starts([...kept, ...helpers]);
    const all = [
      ...kept.map((id) => intervals[id]),
      ...helpers.map((id) => ({ ...intervals[id], end: undefined })),
    ];
    return starts?.every((init) => {
      if (this.#searches++ >= SEARCHES) return false;
      const begun: Model<State, Operation> = Object.assign(
        Object.create(model),
        { init },
      );
      const [transitions, operations] = numbered(begun, all);
      return search(transitions, operations, LIMITS).linearizable === false;
    }) ?? false;
  }

  /** All that these can tell apart; undefined if that is not known. */
  #starts(ids: readonly number[]): readonly State[] | undefined {
    const { model, intervals } = this;
    if (this.since === -Infinity) return [model.init];
    const { lost } = model;
    const isTold = ids.every((id) => this.#isTold[id]);
    const states = new Map<unknown, State>();
    for (const id of isTold ? ids : intervals.keys()) {
      const { operation } = intervals[id];
      const state = isTold
        ? model.onlyIn?.(operation)
        : model.result?.(operation);
      // Who leaves no certain state may leave any.
      if (!isTold && state === undefined) return undefined;
      if (state === undefined) continue;
      states.set(isTold ? this.#needs[id] : this.#leaves[id], state);
    }
    const last = isTold ? lost : model.init;
    const all = [...states.values(), ...last === undefined ? [] : [last]];
    return all.length > STARTS ? undefined : all;
  }

  /**
   * Other operations that are no reads; where it is known what these need, only
   * those that lead to it.
   */
  #helpers(kept: readonly number[]): readonly number[] {
    const { model, intervals } = this;
    const isKept = new Set(kept);
    const others = [...intervals.keys()].filter((id) =>
      !isKept.has(id) && model.isRead?.(intervals[id].operation) !== true
    );
    if (!kept.every((id) => this.#isTold[id])) return others;
    const byResult = Map.groupBy(others, (id) => this.#leaves[id]);
    const found = [...byResult.get(undefined) ?? []];
    const needed = new Set([...kept, ...found].map((id) => this.#needs[id]));
    needed.delete(undefined);
    for (const state of needed) {
      for (const id of byResult.get(state) ?? []) {
        found.push(id);
        const before = this.#needs[id];
        if (before !== undefined) needed.add(before);
      }
    }
    return found;
  }
}
