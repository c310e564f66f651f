/**
 * Improves an order of moments by moving one transaction at a time to where it
 * leaves the fewest lookups unexplained. A lookup that stays unexplained gains
 * weight (Morris, The breakout method for escaping from local minima, AAAI 1993).
 *
 * This finds orders that are far from that of the commits, and the weights point
 * to a contradiction if there is one (Mazure, Saïs and Grégoire, Boosting complete
 * techniques thanks to local search methods, 1998). Both are only hints for the solver.
 *
 * @module
 */
// cspell:ignore Mazure Saïs Grégoire
import { countLeading } from "@glomers/common";
import { Random } from "@glomers/common/random";
import { isExhausted } from "../solver/limits.ts";
import { knownEdges, type RowProblem } from "./problem.ts";
import { type Lookup } from "./table.ts";
import { Moments } from "../solver/problem.ts";

/** The state of an attribute before any write, and the absence of a state. */
const START = -2;
const NONE = -3;
/** The states of the lock that keeps two snapshots from writing one row. */
const FREE = 0;
const HELD = 1;

/** The number of accesses to one attribute that a move may pass. */
const REACH = 32;
/** The number of accesses on each side of an unexplained one that may be to blame. */
const NEIGHBORS = 3;
/** The scale of the noise that is added to the cost of a position. */
const NOISE = 0.5;
/** The weight that an unexplained lookup gains with each attempt to explain it. */
const WEIGHT_GAIN = 0.005;
/** The share of the gained weight that remains after two moves per moment. */
const WEIGHT_KEPT = 0.8;

/** The narrowest range of positions that rounding cannot close. */
const MIN_GAP = 1e-6;

/** A lookup or a write of one attribute. */
interface Access {
  readonly moment: number;
  /** All accesses to the attribute, in the current order. */
  readonly list: Access[];
  readonly found: number;
  readonly written: number;
  readonly fitsStart: boolean;
  readonly lookup: Lookup | undefined;
  /** The state that the access finds in the current order. */
  state: number;
  weight: number;
}

function costOf({ found, fitsStart, weight }: Access, state: number): number {
  return found === NONE || found === state || state === START && fitsStart
    ? 0
    : weight;
}

/** Returns the state that follows the first accesses of a list. */
function stateAfter(list: readonly Access[], count: number): number {
  if (count === 0) return START;
  const { written, state } = list[count - 1];
  return written === NONE ? state : written;
}

export class LocalSearch {
  readonly #random: Random;
  readonly #moments: Moments;
  readonly #position: Float64Array;
  /** The accesses of each moment, with its lookups first. */
  readonly #accesses: Access[][];
  /** The moments that must precede and follow each moment. */
  readonly #earlier: number[][];
  readonly #later: number[][];
  readonly #unexplained = new Set<Access>();
  readonly #attempts = new Map<Lookup, number>();
  #moves = 0;
  #steps = 0;

  constructor(private readonly problem: RowProblem, seed: string) {
    this.#random = new Random(seed);
    const { level, attributes, lookups, hint } = problem;
    const moments = this.#moments = new Moments(level);
    this.#position = new Float64Array(hint.length);
    hint.forEach((moment, i) => this.#position[moment] = i);
    this.#accesses = Array.from(hint, () => []);
    this.#earlier = Array.from(hint, () => []);
    this.#later = Array.from(hint, () => []);
    for (const { from, to } of knownEdges(problem)) {
      this.#later[from].push(to);
      this.#earlier[to].push(from);
    }

    const lists = attributes.map((): Access[] => []);
    // A row is assumed to start as the first write found it.
    const starts = new Map<number, string>();
    for (const lookup of lookups) {
      const { txn, attribute: { id, row }, state, isInitial } = lookup;
      const fitsStart = typeof isInitial === "boolean"
        ? isInitial
        : starts.getOrInsert(row, isInitial) === isInitial;
      this.#add(moments.begin(txn), lists[id], {
        found: state,
        fitsStart,
        lookup,
      });
    }
    for (const { id, states } of attributes) {
      const lock: Access[] = [];
      for (const [txn, written] of states) {
        this.#add(moments.commit(txn), lists[id], { written });
        if (level !== "snapshot-isolation") continue;
        this.#add(moments.begin(txn), lock, { found: FREE, written: HELD });
        this.#add(moments.commit(txn), lock, { written: FREE });
      }
    }
    for (const moment of hint) {
      for (const access of this.#accesses[moment]) this.#insert(access);
    }
  }

  #add(
    moment: number,
    list: Access[],
    { found = NONE, written = NONE, fitsStart = true, lookup }: Partial<Access>,
  ): void {
    this.#accesses[moment].push({
      moment,
      list,
      found,
      written,
      fitsStart,
      lookup,
      state: NONE,
      weight: 1,
    });
  }

  /** Returns the moments in their current order. */
  order(): Int32Array {
    return this.problem.hint.toSorted((a, b) =>
      this.#position[a] - this.#position[b]
    );
  }

  /** Returns the lookups that were ever unexplained, beginning with the hardest. */
  suspects(): Lookup[] {
    return [...this.#attempts].sort(([, a], [, b]) => b - a).map(([lookup]) =>
      lookup
    );
  }

  /** Searches for some steps, and returns whether every lookup is explained. */
  run(steps: number): boolean {
    const limit = this.#steps + steps;
    while (this.#unexplained.size > 0) {
      for (const access of [...this.#unexplained]) {
        if (isExhausted(this.#steps, limit)) return false;
        if (!this.#unexplained.has(access)) continue;
        const { lookup } = access;
        if (lookup) {
          this.#attempts.set(lookup, (this.#attempts.get(lookup) ?? 0) + 1);
        }
        access.weight += WEIGHT_GAIN;
        this.#move(this.#pickNear(access));
        if (++this.#moves % (2 * this.#position.length) === 0) this.#refresh();
      }
    }
    return true;
  }

  /** Spreads the positions evenly again, and lets the weights decay. */
  #refresh(): void {
    for (const [i, moment] of this.order().entries()) {
      this.#position[moment] = i;
      for (const access of this.#accesses[moment]) {
        access.weight = 1 + (access.weight - 1) * WEIGHT_KEPT;
      }
    }
  }

  /** Picks a transaction, or one of its moments, by a short random walk. */
  #pickNear(access: Access): number[] {
    const random = this.#random;
    const { list, moment: origin } = access;
    const radius = random.chance(0.2) ? REACH : NEIGHBORS;
    const offset = random.integer(2 * radius + 1) - radius;
    const { moment } =
      list[this.#countUpTo(list, this.#position[origin]) - 1 + offset] ??
        access;
    if (random.chance(0.5)) {
      return this.#pickNear(random.pick(this.#accesses[moment]));
    }
    return random.chance(0.5)
      ? [moment]
      : this.#moments.of(this.#moments.txnOf(moment));
  }

  #move(moments: readonly number[]): void {
    const position = this.#position;
    const accesses = moments.flatMap((moment) => this.#accesses[moment]);
    for (const access of accesses) this.#remove(access);
    const gap = this.#bestGap(moments, accesses);
    if (gap !== undefined) {
      const [low, high] = gap;
      moments.forEach((moment, i) => {
        position[moment] = low +
          (high - low) * (i + this.#random.float()) / moments.length;
      });
    }
    for (const access of accesses) this.#insert(access);
  }

  /** Returns the range of positions in which some removed moments cost least. */
  #bestGap(
    moments: readonly number[],
    accesses: readonly Access[],
  ): [number, number] | undefined {
    const position = this.#position;
    const positionsOf = (neighbors: readonly number[]): number[] =>
      neighbors.map((moment) => position[moment]);
    let low = Math.max(-1, ...positionsOf(this.#earlier[moments[0]]));
    let high = Math.min(
      position.length,
      ...positionsOf(this.#later[moments[moments.length - 1]]),
    );
    const changes: { at: number; by: number }[] = [];
    for (const [list, own] of Map.groupBy(accesses, ({ list }) => list)) {
      const middle = this.#countUpTo(list, position[moments[0]]);
      const first = Math.max(0, middle - REACH);
      const last = Math.min(list.length, middle + REACH);
      if (first > 0) low = Math.max(low, position[list[first - 1].moment]);
      if (last < list.length) {
        high = Math.min(high, position[list[last].moment]);
      }
      const { written } = own[own.length - 1];
      /** The change in the cost of the later lookups that would see the write. */
      let effect = 0;
      let costAfter = 0;
      for (let i = last; i >= first; i--) {
        const state = stateAfter(list, i);
        if (i < list.length && written !== NONE) {
          if (list[i].written !== NONE) effect = 0;
          effect += costOf(list[i], written) - costOf(list[i], state);
        }
        let cost = effect;
        for (const access of own) cost += costOf(access, state);
        if (i < last && cost !== costAfter) {
          changes.push({ at: position[list[i].moment], by: costAfter - cost });
        }
        costAfter = cost;
      }
      this.#steps += last - first + 1;
    }

    const inside = changes.filter(({ at }) => low < at && at < high).sort((
      a,
      b,
    ) => a.at - b.at);
    let best: [number, number] | undefined;
    let least = Infinity;
    let cost = 0;
    for (const { at, by } of [...inside, { at: high, by: 0 }]) {
      const noisy = cost + NOISE * this.#random.float();
      if (at - low > MIN_GAP && noisy < least) {
        [best, least] = [[low, at], noisy];
      }
      low = at;
      cost += by;
    }
    return best;
  }

  #countUpTo(list: readonly Access[], position: number): number {
    return countLeading(
      list.length,
      (i) => this.#position[list[i].moment] <= position,
    );
  }

  #insert(access: Access): void {
    const { list, moment } = access;
    const index = this.#countUpTo(list, this.#position[moment]);
    list.splice(index, 0, access);
    access.state = NONE;
    this.#update(list, index);
  }

  #remove(access: Access): void {
    const { list } = access;
    const index = list.indexOf(access);
    list.splice(index, 1);
    this.#update(list, index);
  }

  /** Recomputes the states that a change at an index of a list affects. */
  #update(list: readonly Access[], index: number): void {
    for (let i = index; i < list.length; i++) {
      const access = list[i];
      const state = stateAfter(list, i);
      if (state === access.state) return;
      this.#steps++;
      access.state = state;
      if (costOf(access, state) > 0) this.#unexplained.add(access);
      else this.#unexplained.delete(access);
    }
  }
}
