/**
 * Answers reachability queries with vector clocks over a chain decomposition of
 * a graph (Jagadish, A compression technique to materialize transitive closure,
 * TODS 1990). A graph that includes session or real-time order needs only a few
 * chains.
 *
 * @module
 */
import { type Graph } from "../../dependencies/graph.ts";

const NONE = -1;

export class Clocks {
  /** The chain of each vertex. */
  readonly #chain: Int32Array;
  /** The position of each vertex in its chain, starting at 1. */
  readonly #place: Int32Array;
  /** The number of chains. */
  #width = 0;
  #clocks?: Int32Array;
  /** The work done so far, in units of eight clock entries. */
  steps = 0;

  /**
   * Builds the chains greedily. A chain is extended until its last vertex has
   * no unassigned successor.
   *
   * @param order all vertices in topological order
   * @param preferred the labels of the edges that a chain follows if possible
   */
  constructor(
    graph: Graph,
    order: Int32Array,
    preferred: ReadonlySet<number>,
  ) {
    const { start, to, mask, size } = graph;
    this.#chain = new Int32Array(size).fill(NONE);
    this.#place = new Int32Array(size);
    const rank = new Int32Array(size);
    order.forEach((v, i) => rank[v] = i);
    for (const first of order) {
      if (this.#chain[first] !== NONE) continue;
      const chain = this.#width++;
      let place = 0;
      for (let v = first; v !== NONE;) {
        this.#chain[v] = chain;
        this.#place[v] = ++place;
        let next = NONE;
        for (let e = start[v]; e < start[v + 1]; e++) {
          const w = to[e];
          if (this.#chain[w] !== NONE) continue;
          if (preferred.has(mask[e])) {
            next = w;
            break;
          }
          if (next === NONE || rank[w] < rank[next]) next = w;
        }
        v = next;
      }
    }
  }

  /** The total number of entries in all clocks. */
  get size(): number {
    return this.#width * this.#chain.length;
  }

  /**
   * Computes each vertex's clock. For each chain, the clock holds the position
   * of the chain's last vertex that has a path to this vertex.
   */
  tick({ start, to }: Graph, order: Int32Array): void {
    const width = this.#width;
    const clocks = this.#clocks?.fill(0) ?? new Int32Array(this.size);
    for (const v of order) {
      const offset = v * width;
      clocks[offset + this.#chain[v]] = this.#place[v];
      for (let e = start[v]; e < start[v + 1]; e++) {
        const other = to[e] * width;
        if (clocks[other + this.#chain[v]] >= this.#place[v]) continue;
        merge(clocks, offset, other, width);
        this.steps += width >> 3;
      }
    }
    this.#clocks = clocks;
  }

  /**
   * Checks whether `u` equals or reaches `v`, as of the last call to `tick`.
   */
  isBefore(u: number, v: number): boolean {
    const clock = v * this.#width + this.#chain[u];
    return this.#clocks !== undefined && this.#clocks[clock] >= this.#place[u];
  }

  /**
   * Returns, for each vertex, its number of ancestors minus its number of
   * descendants. This method overwrites the clocks, so `tick` must be called
   * again before `isBefore`.
   */
  lateness({ start, to }: Graph, order: Int32Array): Float64Array {
    const width = this.#width;
    const clocks = this.#clocks ?? new Int32Array(this.size);
    const lengths = new Int32Array(width);
    for (const c of this.#chain) lengths[c]++;
    const count = (_: number, v: number) =>
      clocks.subarray(v * width, (v + 1) * width)
        .reduce((sum, entry) => sum + entry, 0);
    const before = Float64Array.from({ length: order.length }, count);
    // Repeat in reverse to count the descendants in each chain.
    clocks.fill(0);
    for (const v of order.toReversed()) {
      const offset = v * width;
      const chain = this.#chain[v];
      clocks[offset + chain] = lengths[chain] - this.#place[v] + 1;
      for (let e = start[v]; e < start[v + 1]; e++) {
        merge(clocks, to[e] * width, offset, width);
        this.steps += width >> 3;
      }
    }
    return before.map((ancestors, v) => ancestors - count(0, v));
  }
}

/** Updates the clock at offset `to` to the pointwise maximum of both clocks. */
function merge(
  clocks: Int32Array,
  from: number,
  to: number,
  width: number,
): void {
  for (let c = 0; c < width; c++) {
    if (clocks[from + c] > clocks[to + c]) clocks[to + c] = clocks[from + c];
  }
}
