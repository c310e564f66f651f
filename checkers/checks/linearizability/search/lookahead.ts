/**
 * Prunes the linearizability search by looking ahead at the remaining
 * operations. The search discards states from which a required operation can no
 * longer happen ({@linkcode Model.mayLeadTo}). It also merges all states that
 * no remaining operation can distinguish into one sentinel state, called the
 * lost state ({@linkcode Model.lost}).
 *
 * @module
 */
import { type DraftConfiguration } from "./configurations.ts";
import { PrefixIndex } from "./prefix_index.ts";
import { type Timeline } from "./timeline.ts";
import { IMPOSSIBLE, type Transitions } from "./transitions.ts";
import { spendTime } from "../../../history/util/deadline.ts";

/**
 * The limit on the number of distinct operations that may be possible in more
 * than one state. If a history exceeds this limit, lookahead is disabled
 * because it would be too slow.
 */
const MAX_OPERATIONS = 5000;

/**
 * The number of upcoming operations that are examined when the search leaves a
 * state.
 */
const LOOKAHEAD = 16;

/** The cached lookahead for one state. */
interface Prospect {
  /**
   * The operations that are possible in this state or could become possible
   * before it is overwritten, ordered by their first completion.
   */
  readonly awaited: readonly number[];
  /**
   * The latest completion time of any operation that distinguishes this state
   * from the lost state.
   */
  readonly distinguishableUntil: number;
}

/**
 * A group of intervals that all perform the same operation, such as all reads
 * that returned 5.
 */
interface Kind {
  readonly operation: number;
  /**
   * Whether the operation is possible in the lost state. This is true only for
   * reads, because no group is created for an update that is possible in that
   * state.
   */
  readonly isPossibleIfLost: boolean;
  /** The completed intervals, in order of completion. */
  readonly ended: readonly number[];
  /**
   * The latest completion time in the group, or Infinity if any of its
   * intervals is indeterminate.
   */
  readonly lastEnd: number;
}

/**
 * The intervals whose results may enable an operation, in order of invocation.
 */
interface Sources {
  readonly ids: readonly number[];
  /**
   * For each position, the latest completion time among the intervals up to
   * that position.
   */
  readonly lastEnds: readonly number[];
}

export class Lookahead {
  readonly #transitions: Transitions;
  readonly #timeline: Timeline;
  readonly #lost: number;
  /**
   * The groups of operations that depend on the state, ordered by their first
   * completion.
   */
  readonly #kinds = new Map<number, Kind>();
  /**
   * For each state, the groups whose operation is possible only in that state.
   */
  readonly #onlyIn = new Map<number, Kind[]>();
  /** The groups of reads that only a prefix of their text can lead to. */
  readonly #textReads: [text: string, kind: Kind][] = [];
  #readsByText: PrefixIndex<Kind> | undefined;
  /** The other groups, which may be possible in any state. */
  readonly #anywhere: Kind[] = [];
  readonly #prospects: (Prospect | undefined)[] = [];
  /**
   * For each operation, the intervals that write a state from which the
   * operation could become possible.
   */
  readonly #sources = new Map<number, Sources>();
  /**
   * For each state, the intervals whose operation overwrites the object with
   * that state.
   */
  readonly #results = new Map<number, number[]>();
  #resultsByText: PrefixIndex<readonly number[]> | undefined;

  private constructor(transitions: Transitions, timeline: Timeline) {
    this.#transitions = transitions;
    this.#timeline = timeline;
    this.#lost = transitions.lost;
    const { operations, ended, indeterminate, ends, isRead } = timeline;
    const idsByOperation = new Map<number, number[]>();
    for (const ids of [ended, indeterminate]) {
      for (const id of ids) {
        idsByOperation.getOrInsertComputed(operations[id], () => []).push(id);
        const result = transitions.result(operations[id]);
        if (result === IMPOSSIBLE) continue;
        this.#results.getOrInsertComputed(result, () => []).push(id);
      }
    }
    for (const [operation, ids] of idsByOperation) {
      const isPossibleIfLost =
        transitions.step(this.#lost, operation) !== IMPOSSIBLE;
      // An update that is possible in the lost state is possible in every
      // state, so it does not depend on the state.
      if (isPossibleIfLost && !isRead[ids[0]]) continue;
      const lastEnd = ends[ids[ids.length - 1]];
      const finished = ids.filter((id) => ends[id] < Infinity);
      const kind = { operation, isPossibleIfLost, ended: finished, lastEnd };
      this.#kinds.set(operation, kind);
      const only = transitions.onlyIn(operation);
      const text = transitions.observedText(operation);
      if (only !== IMPOSSIBLE) {
        this.#onlyIn.getOrInsertComputed(only, () => []).push(kind);
      } else if (text !== undefined && !isPossibleIfLost) {
        this.#textReads.push([text, kind]);
      } else this.#anywhere.push(kind);
    }
  }

  /**
   * Returns the lookahead, or undefined if the model has no lost state or
   * lookahead would be too slow.
   */
  static of(
    transitions: Transitions,
    timeline: Timeline,
  ): Lookahead | undefined {
    if (transitions.lost === IMPOSSIBLE) return undefined;
    const outlook = new Lookahead(transitions, timeline);
    const count = outlook.#anywhere.length + outlook.#textReads.length;
    return count > MAX_OPERATIONS ? undefined : outlook;
  }

  /**
   * Returns the lost state if no remaining operation can distinguish `state`
   * from the lost state. Otherwise, returns `state`.
   */
  settled(state: number, level: number): number {
    if (state === this.#lost) return state;
    const { ends, ended } = this.#timeline;
    return this.#prospect(state).distinguishableUntil < ends[ended[level]]
      ? this.#lost
      : state;
  }

  /**
   * Checks whether a required operation is already impossible in the initial
   * configuration.
   */
  isHopelessFrom(draft: DraftConfiguration): boolean {
    return this.#kinds.values().some(({ operation, isPossibleIfLost }) =>
      !isPossibleIfLost &&
      !this.#transitions.mayLeadTo(draft.state, operation) &&
      this.#isCutOff(operation, draft)
    );
  }

  /**
   * Checks whether leaving the state `left` has made a required operation
   * impossible.
   */
  isHopeless(left: number, draft: DraftConfiguration): boolean {
    if (left === draft.state) return false;
    const { ends, ended } = this.#timeline;
    const now = ends[ended[draft.level]];
    let looked = 0;
    for (const operation of this.#prospect(left).awaited) {
      if ((this.#kinds.get(operation)?.lastEnd ?? 0) < now) continue;
      if (looked++ === LOOKAHEAD) return false;
      if (this.#transitions.mayLeadTo(draft.state, operation)) continue;
      if (this.#isCutOff(operation, draft)) return true;
    }
    return false;
  }

  /**
   * Checks whether the next pending occurrence of an operation can no longer be
   * enabled, because no interval that could produce a suitable state remains to
   * be linearized before that occurrence completes.
   */
  #isCutOff(operation: number, draft: DraftConfiguration): boolean {
    const timeline = this.#timeline;
    const { ended = [] } = this.#kinds.get(operation) ?? {};
    const next = ended[this.#firstLeft(ended, draft)];
    if (next === undefined) return false;
    const { begins, ends } = timeline;
    const { ids, lastEnds } = this.#sourcesOf(operation);
    const begun = firstWhere(ids, (id) => begins[id] > ends[next]);
    const now = ends[timeline.ended[draft.level]];
    for (let i = begun - 1; i >= 0 && lastEnds[i] >= now; i--) {
      if (!timeline.isPlaced(ids[i], draft)) return false;
    }
    return true;
  }

  /**
   * Returns the index in `ended` of the first interval that is not yet
   * linearized.
   */
  #firstLeft(ended: readonly number[], draft: DraftConfiguration): number {
    const { ends, ended: levels } = this.#timeline;
    const now = ends[levels[draft.level]];
    let from = firstWhere(ended, (id) => ends[id] >= now);
    while (from < ended.length && this.#timeline.isPlaced(ended[from], draft)) {
      from++;
    }
    return from;
  }

  #sourcesOf(operation: number): Sources {
    const known = this.#sources.get(operation);
    if (known !== undefined) return known;
    const ids = this.#writersFor(operation);
    const { begins, ends } = this.#timeline;
    const sorted = ids.toSorted((a, b) => begins[a] - begins[b]);
    let last = -Infinity;
    const lastEnds = sorted.map((id) => last = Math.max(last, ends[id]));
    const sources = { ids: sorted, lastEnds };
    this.#sources.set(operation, sources);
    return sources;
  }

  /** Returns the intervals that write a state that may lead to an operation. */
  #writersFor(operation: number): readonly number[] {
    const transitions = this.#transitions;
    const only = transitions.onlyIn(operation);
    if (only !== IMPOSSIBLE) return this.#results.get(only) ?? [];
    const text = transitions.observedText(operation);
    if (text === undefined) {
      return this.#results.entries().flatMap(([state, ids]) =>
        transitions.mayLeadTo(state, operation) ? ids : []
      ).toArray();
    }
    this.#resultsByText ??= new PrefixIndex(
      this.#results.entries().map(([state, ids]) =>
        [transitions.textOf(state), ids] as const
      ),
    );
    return this.#resultsByText.prefixesOf(text).flat();
  }

  #prospect(state: number): Prospect {
    return this.#prospects[state] ??= this.#lookFrom(state);
  }

  #lookFrom(state: number): Prospect {
    this.#readsByText ??= new PrefixIndex(this.#textReads);
    const kinds = [
      ...this.#onlyIn.get(state) ?? [],
      ...this.#readsByText.startingWith(this.#transitions.textOf(state)),
      ...this.#anywhere,
    ];
    spendTime(kinds.length);
    let distinguishableUntil = -Infinity;
    const awaited: Kind[] = [];
    for (const kind of kinds) {
      const { operation, isPossibleIfLost, lastEnd } = kind;
      const isPossible = this.#transitions.mayLeadTo(state, operation);
      if (isPossible !== isPossibleIfLost) {
        distinguishableUntil = Math.max(distinguishableUntil, lastEnd);
      }
      if (isPossible && !isPossibleIfLost && kind.ended.length > 0) {
        awaited.push(kind);
      }
    }
    const { ends } = this.#timeline;
    awaited.sort((a, b) => ends[a.ended[0]] - ends[b.ended[0]]);
    return {
      awaited: awaited.map(({ operation }) => operation),
      distinguishableUntil,
    };
  }
}

/**
 * Returns the first index at which a monotone predicate is true, or the length
 * if there is none.
 */
function firstWhere(
  sorted: readonly number[],
  isTrue: (item: number) => boolean,
): number {
  let [from, to] = [0, sorted.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (isTrue(sorted[middle])) to = middle;
    else from = middle + 1;
  }
  return from;
}
