/**
 * Finds and classifies the cycles of a dependency graph of transactions.
 *
 * An edge from A to B is labeled with the reason why A precedes B:
 *
 * - `ww` (write dependency): B overwrote a version that A wrote.
 * - `wr` (read dependency): B read a version that A wrote.
 * - `rw` (anti-dependency): B overwrote a version that A read.
 * - `process`: the same client ran A before B.
 * - `realtime`: A completed before B was invoked.
 *
 * Following Adya and Elle, a cycle is classified by the edges that it requires:
 *
 * | anomaly            | edges                                            |
 * | ------------------ | ------------------------------------------------ |
 * | G0                 | ww                                               |
 * | G1c                | ww and wr                                        |
 * | G-single-item      | ww, wr and exactly one rw                        |
 * | G-nonadjacent-item | ww, wr and several rw, no two of them adjacent   |
 * | G2-item            | ww, wr and several rw                            |
 *
 * The suffix `-process` or `-realtime` is added if the cycle also requires
 * `process` or `realtime` edges. If the caller enables causality checking, a
 * cycle of wr edges and one rw edge is reported as a `causality-violation`
 * instead of a G-single-item. Bouajjani et al. call this pattern `WriteCORead`
 * (On Verifying Causal Consistency, POPL 2017).
 *
 * @module
 */

import { impliedBy } from "./consistency_models.ts";
import {
  components,
  cyclicComponents,
  EdgeList,
  Graph,
  IntList,
} from "./graph.ts";
import { type FindingType } from "../../findings/finding_kinds.ts";

/** The edge labels, as bits of a mask. */
export const Rel = { ww: 1, wr: 2, rw: 4, process: 8, realtime: 16 } as const;

export type RelName = keyof typeof Rel;

/**
 * An edge of a cycle. A graph edge may have several labels, and `rel` is the
 * label that this cycle relies on.
 */
export interface CycleEdge {
  readonly from: number;
  readonly to: number;
  readonly rel: RelName;
}

/** A cycle, in which each step begins where the previous step ends. */
export interface Cycle {
  readonly type: FindingType;
  readonly steps: readonly CycleEdge[];
}

const { ww, wr, rw, process, realtime } = Rel;
const ALL = ww | wr | rw | process | realtime;

/**
 * The maximum number of edges that the G-single search visits per component.
 */
const SEARCH_LIMIT = 30_000_000;
/**
 * The maximum number of candidate cycles to compare when looking for a short
 * cycle.
 */
const TRIES = 16;

/** The result of a cycle search. */
export interface CycleSearchResult {
  /** The cycles, shortest first. */
  readonly cycles: readonly Cycle[];
  /** Whether the search reached its work limit and may have missed a cycle. */
  readonly isIncomplete: boolean;
}

/**
 * Finds a short cycle of each type in each strongly connected component. A type
 * is skipped if it is implied by a cycle that was already found.
 *
 * @param asksCausality whether to report a cycle of wr edges and one rw edge as
 * a `causality-violation`. Causal consistency prohibits these cycles but allows
 * other G-single cycles. If this is true, `isIncomplete` refers only to the
 * search for causality violations.
 * @param isTimeOfKeys whether real-time edges link only transactions that share
 * a key
 */
export function findCycles(
  graph: Graph,
  asksCausality = false,
  isTimeOfKeys = false,
): CycleSearchResult {
  const places = new Int32Array(graph.size);
  let isIncomplete = false;
  const cycles = cyclicComponents(components(graph, ALL)).flatMap((members) => {
    const search = new ComponentSearch(graph.restrict(members, places));
    if (asksCausality) search.findViolatedCausality();
    const isCausalityIncomplete = search.isIncomplete;
    const cycles = search.run();
    if (asksCausality) search.isIncomplete = isCausalityIncomplete;
    isIncomplete ||= search.isIncomplete;
    return cycles.map(({ type, steps }) => ({
      type,
      steps: (isTimeOfKeys ? steps : collapseRealtime(steps)).map((
        { from, to, rel },
      ) => ({
        from: members[from],
        to: members[to],
        rel,
      })),
    }));
  });
  cycles.sort((a, b) => a.steps.length - b.steps.length);
  return { cycles, isIncomplete };
}

/**
 * Returns the anomaly type to report for a cycle when real-time edges link only
 * transactions that share a key.
 */
export const toKeyRealtimeType = (type: FindingType): FindingType =>
  type.replace(/-realtime$/, "-key-realtime") as FindingType;

/**
 * Merges consecutive real-time steps, because real-time order is transitive.
 */
function collapseRealtime(steps: readonly CycleEdge[]): CycleEdge[] {
  const first = steps.findIndex(({ rel }) => rel !== "realtime");
  const rotated = [...steps.slice(first), ...steps.slice(0, first)];
  const result: CycleEdge[] = [];
  for (const step of rotated) {
    const before = result.at(-1);
    if (step.rel === "realtime" && before?.rel === "realtime") {
      result.splice(-1, 1, { ...before, to: step.to });
    } else result.push(step);
  }
  return result;
}

/** A search for cycles within one strongly connected component. */
class ComponentSearch {
  readonly #found: Cycle[] = [];
  /** Whether the search may have missed a G-single cycle. */
  isIncomplete = false;
  #redundant: ReadonlySet<string> = new Set();

  constructor(private readonly graph: Graph) {}

  /**
   * Looks for a transaction that observes an effect without its cause. In the
   * graph, this anomaly appears as a cycle of wr edges and one rw edge. A cycle
   * of only two transactions is skipped because it is classified as a fractured
   * read instead.
   */
  findViolatedCausality(): void {
    const steps = this.#single(wr) ?? [];
    if (steps.length > 2) this.#add(steps, "causality-violation");
  }

  run(): Cycle[] {
    this.#search(0, "");
    let labels = 0;
    for (const mask of this.graph.mask) labels |= mask;
    if (labels & process) this.#search(process, "-process");
    if (labels & realtime) this.#search(realtime, "-realtime");
    return this.#found;
  }

  #isWanted(type: string): boolean {
    return !this.#redundant.has(type);
  }

  #add(steps: readonly CycleEdge[] | undefined, type?: FindingType): void {
    if (steps === undefined) return;
    this.#found.push({ type: type ?? classify(steps), steps });
    this.#redundant = impliedBy(this.#found.map(({ type }) => type));
  }

  /**
   * Searches for each type of cycle, starting with the most severe. The cycles
   * may also use edges labeled `extra`.
   */
  #search(extra: number, suffix: string): void {
    const wanted = (type: string) => this.#isWanted(type + suffix);
    const g0 = ww | extra;
    const g1c = ww | wr | extra;
    const g2 = g1c | rw;
    if (wanted("G0")) this.#add(this.#shortest(g0, ww, 0));
    if (wanted("G1c")) this.#add(this.#shortest(g1c, wr, g0));
    if (wanted("G-single-item")) this.#add(this.#single(g1c));
    if (wanted("G-nonadjacent-item")) this.#add(this.#nonadjacent(g1c));
    if (wanted("G2-item")) this.#add(this.#shortest(g2, rw, g1c));
  }

  /**
   * Returns a short cycle whose edges all have a label in `allowed`. At least
   * one of its edges must have the label `needed` and none of the labels in
   * `without`.
   */
  #shortest(
    allowed: number,
    needed: number,
    without: number,
  ): CycleEdge[] | undefined {
    const { size, start, to, mask } = this.graph;
    const { of } = components(this.graph, allowed);
    let best: CycleEdge[] | undefined;
    let tries = 0;
    for (let v = 0; v < size; v++) {
      for (let e = start[v]; e < start[v + 1]; e++) {
        if ((mask[e] & needed) === 0 || (mask[e] & without) !== 0) continue;
        if (of[v] !== of[to[e]]) continue;
        const path = this.#path(to[e], v, allowed);
        if (path === undefined) continue;
        const step = { from: v, to: to[e], rel: nameOf(mask[e] & needed) };
        if (best === undefined || path.length + 1 < best.length) {
          best = [step, ...path];
        }
        if (best.length === 2 || ++tries >= TRIES) return best;
      }
    }
    return best;
  }

  /** Finds a shortest path by breadth-first search. */
  #path(
    from: number,
    target: number,
    allowed: number,
  ): CycleEdge[] | undefined {
    const { size, start, to, mask } = this.graph;
    const cameBy = new Int32Array(size).fill(-1);
    const cameFrom = new Int32Array(size).fill(-1);
    const queue = new IntList();
    queue.push(from);
    cameFrom[from] = from;
    for (let i = 0; i < queue.length; i++) {
      const v = queue.at(i);
      if (v === target) break;
      for (let e = start[v]; e < start[v + 1]; e++) {
        if ((mask[e] & allowed) === 0 || cameFrom[to[e]] >= 0) continue;
        cameFrom[to[e]] = v;
        cameBy[to[e]] = e;
        queue.push(to[e]);
      }
    }
    if (cameFrom[target] < 0) return undefined;
    const path: CycleEdge[] = [];
    for (let v = target; v !== from; v = cameFrom[v]) {
      path.push({
        from: cameFrom[v],
        to: v,
        rel: nameOf(mask[cameBy[v]] & allowed),
      });
    }
    return path.reverse();
  }

  /**
   * Finds a cycle with exactly one rw edge. Such a cycle consists of u -rw-> v
   * and a path of other edges from v back to u. In the graph of those other
   * edges, the strongly connected components are numbered in reverse
   * topological order, so the component numbers never increase along the path.
   * Comparing the numbers of u and v therefore rules out most rw edges without
   * a search.
   */
  #single(others: number): CycleEdge[] | undefined {
    const { size, start, to, mask } = this.graph;
    const { of } = components(this.graph, others);
    // Index the readers by the transaction that overwrote what they read.
    const readers = new EdgeList();
    for (let u = 0; u < size; u++) {
      for (let e = start[u]; e < start[u + 1]; e++) {
        const isPure = (mask[e] & rw) !== 0 && (mask[e] & others) === 0;
        if (isPure && of[to[e]] >= of[u]) readers.push(to[e], u, rw);
      }
    }
    const backward = Graph.of(size, readers);
    const seenFor = new Int32Array(size).fill(-1);
    const isReader = new Int32Array(size).fill(-1);
    const queue = new Int32Array(size);
    let visitedEdges = 0;
    let best: CycleEdge[] | undefined;
    let tries = 0;
    for (let v = 0; v < size; v++) {
      const first = backward.start[v];
      const last = backward.start[v + 1];
      if (first === last) continue;
      let lowest = of[v];
      for (let e = first; e < last; e++) {
        isReader[backward.to[e]] = v;
        lowest = Math.min(lowest, of[backward.to[e]]);
      }
      let end = 0;
      queue[end++] = v;
      seenFor[v] = v;
      search:
      for (let i = 0; i < end; i++) {
        const x = queue[i];
        for (let e = start[x]; e < start[x + 1]; e++) {
          visitedEdges++;
          const w = to[e];
          if ((mask[e] & others) === 0 || seenFor[w] === v) continue;
          if (of[w] < lowest) continue;
          seenFor[w] = v;
          queue[end++] = w;
          if (isReader[w] !== v) continue;
          const path = this.#path(v, w, others);
          if (path === undefined) continue;
          if (best === undefined || path.length + 1 < best.length) {
            best = [{ from: w, to: v, rel: "rw" }, ...path];
          }
          tries++;
          break search;
        }
      }
      if (best !== undefined && (best.length === 2 || tries >= TRIES)) break;
      if (visitedEdges > SEARCH_LIMIT) {
        this.isIncomplete ||= best === undefined;
        break;
      }
    }
    return best;
  }

  /**
   * Finds a cycle in which no two rw edges are adjacent. The search runs on a
   * graph in which each vertex v has two copies, 2v and 2v + 1. Incoming rw
   * edges lead to the odd copy, which has no outgoing rw edges. All other
   * incoming edges lead to the even copy.
   */
  #nonadjacent(others: number): CycleEdge[] | undefined {
    const { size, start, to, mask } = this.graph;
    const edges = new EdgeList();
    for (let u = 0; u < size; u++) {
      for (let e = start[u]; e < start[u + 1]; e++) {
        const v = to[e];
        const other = mask[e] & others;
        if (other !== 0) {
          edges.push(2 * u, 2 * v, other);
          edges.push(2 * u + 1, 2 * v, other);
        } else if ((mask[e] & rw) !== 0) {
          edges.push(2 * u, 2 * v + 1, rw);
        }
      }
    }
    const double = Graph.of(2 * size, edges);
    const { of } = components(double, others | rw);
    const within = new ComponentSearch(double);
    let tries = 0;
    for (let u = 0; u < 2 * size; u += 2) {
      for (let e = double.start[u]; e < double.start[u + 1]; e++) {
        const v = double.to[e];
        if (v % 2 === 0 || of[u] !== of[v]) continue;
        const path = within.#path(v, u, others | rw);
        if (path === undefined) continue;
        const first: CycleEdge = { from: u, to: v, rel: "rw" };
        const walk = [first, ...path].map(({ from, to, rel }) => ({
          from: from >> 1,
          to: to >> 1,
          rel,
        }));
        const cycle = simpleCycle(walk);
        if (cycle !== undefined) return cycle;
        if (++tries >= 16 * TRIES) return undefined;
      }
    }
    return undefined;
  }
}

/**
 * Extracts a simple cycle from a closed walk. The cycle must have at least one
 * rw edge and no two adjacent rw edges.
 */
function simpleCycle(walk: readonly CycleEdge[]): CycleEdge[] | undefined {
  const position = new Map<number, number>();
  for (let j = 0; j < walk.length; j++) {
    const i = position.get(walk[j].from);
    if (i === undefined) {
      position.set(walk[j].from, j);
      continue;
    }
    const inner = walk.slice(i, j);
    const outer = [...walk.slice(0, i), ...walk.slice(j)];
    return simpleCycle(inner) ?? simpleCycle(outer);
  }
  return classify(walk).startsWith("G-") ? [...walk] : undefined;
}

/** Returns the anomaly type of a cycle, based on its edges. */
export function classify(steps: readonly CycleEdge[]): FindingType {
  const rels = steps.map(({ rel }) => rel);
  const count = rels.filter((rel) => rel === "rw").length;
  const isAdjacent = rels.some((rel, i) =>
    rel === "rw" && rels[(i + 1) % rels.length] === "rw"
  );
  const type = count === 1
    ? "G-single-item"
    : isAdjacent
    ? "G2-item"
    : count > 1
    ? "G-nonadjacent-item"
    : rels.includes("wr")
    ? "G1c"
    : "G0";
  const suffix = rels.includes("realtime")
    ? "-realtime"
    : rels.includes("process")
    ? "-process"
    : "";
  return `${type}${suffix}`;
}

/**
 * Returns the most informative label in a mask. The edge is displayed with this
 * label.
 */
export function nameOf(mask: number): RelName {
  if (mask & ww) return "ww";
  if (mask & wr) return "wr";
  if (mask & rw) return "rw";
  return mask & process ? "process" : "realtime";
}
