/**
 * Finds shortest paths and short cycles in graphs.
 *
 * @module
 */
import { components, type Graph } from "./graph.ts";

/** An edge of a path, with its label. */
export interface PathStep {
  readonly from: number;
  readonly to: number;
  readonly label: number;
}

/**
 * The number of starting vertices to try in each component when searching for a
 * short cycle.
 */
const TRIES = 64;
/** The maximum number of components for which a cycle is returned. */
const MAX_COMPONENTS = 1000;

/**
 * Returns a short cycle for each strongly connected component.
 *
 * @param graph a graph in which every label has its lowest bit set
 */
export function shortCycles(
  graph: Graph,
  isSimpler: (a: readonly PathStep[], b: readonly PathStep[]) => boolean = (
    a,
    b,
  ) => a.length < b.length,
): (readonly PathStep[])[] {
  const { of, sizes } = components(graph, 1);
  const tries = new Int32Array(sizes.length);
  const best = new Map<number, PathStep[]>();
  const paths = new PathFinder(graph);
  for (let v = 0; v < graph.size; v++) {
    const c = of[v];
    if (sizes[c] < 2 || tries[c]++ >= TRIES) continue;
    if (best.size >= MAX_COMPONENTS && !best.has(c)) continue;
    const known = best.get(c);
    const cycle = paths.shortest(v, v, (w) => of[w] === c);
    if (cycle && (known === undefined || isSimpler(cycle, known))) {
      best.set(c, cycle);
    }
  }
  return [...best.values()];
}

/** Finds shortest paths by breadth-first search. */
export class PathFinder {
  readonly #cameBy: Int32Array;
  readonly #cameFrom: Int32Array;

  constructor(private readonly graph: Graph) {
    this.#cameBy = new Int32Array(graph.size).fill(-1);
    this.#cameFrom = new Int32Array(graph.size);
  }

  /**
   * Returns a shortest path that has at least one edge.
   *
   * @param isAllowed decides whether an edge may be used, given its target and
   * its label
   */
  shortest(
    from: number,
    target: number,
    isAllowed: (vertex: number, label: number) => boolean = () => true,
  ): PathStep[] | undefined {
    const { start, to, mask } = this.graph;
    const queue = [from];
    for (const v of queue) {
      for (let e = start[v]; e < start[v + 1]; e++) {
        const w = to[e];
        if (this.#cameBy[w] >= 0 || !isAllowed(w, mask[e])) continue;
        this.#cameBy[w] = e;
        this.#cameFrom[w] = v;
        queue.push(w);
      }
      if (this.#cameBy[target] >= 0) break;
    }
    const steps: PathStep[] = [];
    if (this.#cameBy[target] >= 0) {
      let w = target;
      do {
        const v = this.#cameFrom[w];
        steps.push({ from: v, to: w, label: mask[this.#cameBy[w]] });
        w = v;
      } while (w !== from);
    }
    for (const v of queue) this.#cameBy[v] = -1;
    return steps.length > 0 ? steps.reverse() : undefined;
  }
}
