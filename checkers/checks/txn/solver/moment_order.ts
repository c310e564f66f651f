/**
 * Maintains a topological order of moments while edges are added and removed
 * (Marchetti-Spaccamela, Nanni and Rohnert, Maintaining a topological order
 * under edge insertions, IPL 1996).
 *
 * @module
 */
// cspell:ignore Marchetti Spaccamela Nanni Rohnert
import { addTo, emptyLists } from "./short_lists.ts";

/** The requirement that one moment precede another. */
export interface Precedence {
  readonly from: number;
  readonly to: number;
  /** The literal on which the edge depends, unless the edge is certain. */
  readonly literal?: number;
}

export class MomentOrder<Edge extends Precedence> {
  readonly moments: Int32Array;
  /** The position of each moment in `moments`. */
  readonly place: Int32Array;
  readonly #incoming: Edge[][];
  /** The edge by which the current search reached each moment. */
  readonly #reachedBy: (Edge | undefined)[];
  /** The work done, counted in visits to moments and edges. */
  steps = 0;

  /** @param beforeChange receives the first position that is about to change */
  constructor(
    private readonly initial: Int32Array,
    private readonly beforeChange: (position: number) => void,
  ) {
    this.moments = initial.slice();
    this.place = new Int32Array(initial.length);
    initial.forEach((moment, i) => this.place[moment] = i);
    this.#incoming = emptyLists(initial.length);
    this.#reachedBy = Array.from(initial, () => undefined);
  }

  /** Adds an edge, or else returns the cycle that it would close. */
  add(edge: Edge): Edge[] | undefined {
    const { from, to } = edge;
    if (this.place[from] > this.place[to]) {
      const ancestors = this.#markAncestors(edge);
      const cycle = this.#reachedBy[to] && this.#pathFrom(to);
      if (cycle === undefined) {
        this.#moveMarked(this.place[to], this.place[from]);
      }
      for (const moment of ancestors) this.#reachedBy[moment] = undefined;
      if (cycle !== undefined) return cycle;
    }
    addTo(this.#incoming, to, edge);
    return undefined;
  }

  /** Returns to the initial order, as far as the edges allow. */
  reset(): void {
    this.beforeChange(0);
    const { moments, place } = this;
    const followed = new Int32Array(place.length);
    place.fill(-1);
    const pending = [...this.initial].reverse();
    for (let next = 0; pending.length > 0; this.steps++) {
      const moment = pending[pending.length - 1];
      const edge = this.#incoming[moment].at(followed[moment]++);
      if (edge !== undefined) {
        if (place[edge.from] < 0) pending.push(edge.from);
        continue;
      }
      pending.pop();
      if (place[moment] >= 0) continue;
      moments[next] = moment;
      place[moment] = next++;
    }
  }

  /** Removes an edge if it is the latest one to its target. The order remains. */
  remove(edge: Edge): void {
    const edges = this.#incoming[edge.to];
    if (edges.at(-1) === edge) edges.pop();
  }

  /**
   * Marks the moments that must move ahead of an edge's target. Certain edges
   * are followed first, so that a cycle depends on as few literals as possible.
   */
  #markAncestors(edge: Edge): number[] {
    const first = this.place[edge.to];
    const marked: number[] = [];
    const conditional = [edge];
    const mark = (by: Edge): void => {
      if (this.#reachedBy[by.from] !== undefined) return;
      this.#reachedBy[by.from] = by;
      marked.push(by.from);
    };
    let visited = 0;
    for (const start of conditional) {
      for (mark(start); visited < marked.length; visited++) {
        if (this.#reachedBy[edge.to] !== undefined) return marked;
        for (const earlier of this.#incoming[marked[visited]]) {
          this.steps++;
          if (this.place[earlier.from] < first) continue;
          if (earlier.literal === undefined) mark(earlier);
          else conditional.push(earlier);
        }
      }
    }
    return marked;
  }

  #pathFrom(start: number): Edge[] {
    const path: Edge[] = [];
    for (
      let edge = this.#reachedBy[start];
      edge;
      edge = this.#reachedBy[edge.to]
    ) {
      path.push(edge);
      if (edge.to === start) break;
    }
    return path;
  }

  /** Moves the marked moments to the front of a range of positions. */
  #moveMarked(first: number, last: number): void {
    this.beforeChange(first);
    const { moments, place } = this;
    const others: number[] = [];
    let next = first;
    for (let i = first; i <= last; i++) {
      if (this.#reachedBy[moments[i]] === undefined) others.push(moments[i]);
      else moments[next++] = moments[i];
    }
    moments.set(others, next);
    for (let i = first; i <= last; i++) place[moments[i]] = i;
    this.steps += last - first;
  }
}
