/**
 * Directed graphs whose vertices are small integers. They are stored in typed
 * arrays because a graph of 100,000 transactions has millions of edges.
 *
 * @module
 */

import { spendTime } from "../../history/util/deadline.ts";

/** A growable list of integers. */
export class IntList {
  #items: Int32Array;
  length = 0;

  /**
   * @param capacity the number of items that fit before the list must grow. V8
   * allocates an array of the default size on its own heap, which is faster.
   */
  constructor(capacity = 16) {
    this.#items = new Int32Array(Math.max(1, capacity));
  }

  push(item: number): void {
    if (this.length === this.#items.length) {
      const larger = new Int32Array(2 * this.length);
      larger.set(this.#items);
      this.#items = larger;
    }
    this.#items[this.length++] = item;
  }

  at(i: number): number {
    return this.#items[i];
  }

  /**
   * Returns a view of the items without copying them. The next `push`
   * invalidates the view.
   */
  view(): Int32Array {
    return this.#items.subarray(0, this.length);
  }
}

/** The number of edges that are added between two looks at the deadline. */
const EDGES_PER_LOOK = 2 ** 16;

/** Edges in insertion order, each with a bit mask of labels. */
export class EdgeList {
  readonly from = new IntList();
  readonly to = new IntList();
  readonly mask = new IntList();

  get length(): number {
    return this.from.length;
  }

  push(from: number, to: number, mask: number): void {
    // Some histories have an edge for each pair of transactions.
    if (this.length % EDGES_PER_LOOK === EDGES_PER_LOOK - 1) {
      spendTime(EDGES_PER_LOOK);
    }
    this.from.push(from);
    this.to.push(to);
    this.mask.push(mask);
  }

  forEach(visit: (from: number, to: number, mask: number) => void): void {
    for (let e = 0; e < this.length; e++) {
      visit(this.from.at(e), this.to.at(e), this.mask.at(e));
    }
  }

  /**
   * Appends the edges of another list.
   *
   * @param numberOf maps the vertices of `edges` to the vertices of this list.
   * An edge is dropped if either end maps to a negative number. By default,
   * vertices keep their numbers.
   */
  pushAll(edges: EdgeList, numberOf?: Int32Array): void {
    edges.forEach((from, to, mask) => {
      const v = numberOf?.[from] ?? from;
      const w = numberOf?.[to] ?? to;
      if (v >= 0 && w >= 0) this.push(v, w, mask);
    });
  }
}

/**
 * A graph in compressed sparse row format. The edges of `v` have the indices
 * from `start[v]` up to, but not including, `start[v + 1]`.
 */
export class Graph {
  private constructor(
    readonly size: number,
    readonly start: Int32Array,
    readonly to: Int32Array,
    readonly mask: Int32Array,
  ) {}

  /** Builds a graph whose vertices are numbered from 0 to `size - 1`. */
  static of(
    size: number,
    edges: Pick<EdgeList, "from" | "to" | "mask">,
  ): Graph {
    const from = edges.from.view();
    const start = new Int32Array(size + 1);
    for (const v of from) start[v + 1]++;
    for (let v = 0; v < size; v++) start[v + 1] += start[v];
    const next = start.slice(0, size);
    const to = new Int32Array(from.length);
    const mask = new Int32Array(from.length);
    for (let e = 0; e < from.length; e++) {
      const place = next[from[e]]++;
      to[place] = edges.to.at(e);
      mask[place] = edges.mask.at(e);
    }
    return new Graph(size, start, to, mask);
  }

  /**
   * Returns the subgraph induced by `vertices`, which are renumbered by their
   * position in that array. Parallel edges are merged into one edge with all
   * their labels. `places` is scratch space and must contain only zeros.
   */
  restrict(vertices: Int32Array, places: Int32Array): Graph {
    vertices.forEach((v, i) => places[v] = i + 1);
    const edges = new EdgeList();
    const seen = new Map<number, number>();
    vertices.forEach((v, i) => {
      seen.clear();
      for (let e = this.start[v]; e < this.start[v + 1]; e++) {
        const w = places[this.to[e]] - 1;
        if (w < 0 || w === i) continue;
        seen.set(w, (seen.get(w) ?? 0) | this.mask[e]);
      }
      for (const [w, mask] of seen) edges.push(i, w, mask);
    });
    vertices.forEach((v) => places[v] = 0);
    return Graph.of(vertices.length, edges);
  }
}

/**
 * Returns a graph with an edge from each group to each of its members.
 *
 * @param group the group of each member, or a negative number for no group
 */
export function groups(
  count: number,
  group: IntList,
  member: IntList,
): Graph {
  const edges = new EdgeList();
  for (let i = 0; i < group.length; i++) {
    if (group.at(i) >= 0) edges.push(group.at(i), member.at(i), 1);
  }
  return Graph.of(count, edges);
}

/** Strongly connected components. */
export interface Components {
  /**
   * The component of each vertex. Components are numbered in reverse
   * topological order, so an edge between two components leads to the lower
   * number.
   */
  readonly of: Int32Array;
  /** The number of vertices in each component. */
  readonly sizes: Int32Array;
}

/**
 * Computes the strongly connected components, using only edges with a label in
 * `allowed`. This is Tarjan's algorithm (Depth-first search and linear graph
 * algorithms, 1972) with an explicit stack instead of recursion.
 */
export function components(graph: Graph, allowed: number): Components {
  const { size, start, to, mask } = graph;
  const of = new Int32Array(size).fill(-1);
  const order = new Int32Array(size);
  const low = new Int32Array(size);
  const next = start.slice(0, size);
  const open = new Int32Array(size);
  const path = new Int32Array(size);
  const sizes = new IntList();
  let opened = 0;
  let entered = 0;
  for (let root = 0; root < size; root++) {
    if (order[root] !== 0) continue;
    let depth = 0;
    path[0] = open[opened++] = root;
    order[root] = low[root] = ++entered;
    while (depth >= 0) {
      const v = path[depth];
      if (next[v] < start[v + 1]) {
        const e = next[v]++;
        if ((mask[e] & allowed) === 0) continue;
        const w = to[e];
        if (order[w] === 0) {
          order[w] = low[w] = ++entered;
          path[++depth] = open[opened++] = w;
        } else if (of[w] < 0 && order[w] < low[v]) low[v] = order[w];
        continue;
      }
      depth--;
      if (depth >= 0 && low[v] < low[path[depth]]) low[path[depth]] = low[v];
      if (low[v] !== order[v]) continue;
      let count = 0;
      let w: number;
      do {
        w = open[--opened];
        of[w] = sizes.length;
        count++;
      } while (w !== v);
      sizes.push(count);
    }
  }
  return { of, sizes: sizes.view().slice() };
}

/** Returns the members of each component that has at least two vertices. */
export function cyclicComponents({ of, sizes }: Components): Int32Array[] {
  const place = new Int32Array(sizes.length).fill(-1);
  const result: Int32Array[] = [];
  sizes.forEach((size, c) => {
    if (size > 1) place[c] = result.push(new Int32Array(size)) - 1;
  });
  const filled = new Int32Array(result.length);
  of.forEach((c, v) => {
    const i = place[c];
    if (i >= 0) result[i][filled[i]++] = v;
  });
  return result;
}
