/**
 * Infers the writer orders that hold in every solution. If one order of two
 * writers would immediately create a cycle, the opposite order must hold, and
 * its edges are added to the graph. This repeats until a fixed point is
 * reached. Cobra (Tan et al., OSDI 2020) and PolySI (Huang et al., VLDB 2023)
 * prune their constraints in the same way before they call a solver.
 *
 * @module
 */
import { Rel } from "../../dependencies/cycles.ts";
import { EdgeList, Graph } from "../../dependencies/graph.ts";
import { PathFinder } from "../../dependencies/shortest_paths.ts";
import { Clocks } from "./clocks.ts";
import {
  type IndexedProblem,
  type SolverEdge,
  type WriterPair,
} from "./problem.ts";
import { spendTime } from "../../../history/util/deadline.ts";

/** The inferred orders, or a proof that the problem has no solution. */
export interface Saturation {
  /**
   * The inferred orders. Each follows from the known edges and the earlier
   * inferences.
   */
  readonly inferred: readonly WriterPair[];
  /**
   * The cycles that prove a contradiction, or an empty list if none was found.
   */
  readonly contradiction: readonly (readonly SolverEdge[])[];
  /** Returns the cycles that justify the inference with the given index. */
  readonly explain: (inferred: number) => (readonly SolverEdge[])[];
  /**
   * The estimated position of each transaction, computed as its number of
   * ancestors minus its number of descendants. Undefined if saturation did not
   * reach a fixed point.
   */
  readonly lateness?: Float64Array;
  /** The work done, counted in visits to pairs and in clock merges. */
  readonly steps: number;
}

/**
 * The maximum total number of vector clock entries, which limits the clocks to
 * 200 MB of memory.
 */
const MAX_CLOCK_ENTRIES = 50_000_000;
/**
 * The maximum number of writer-writer and writer-reader pairs per pass.
 * Saturation is skipped for larger problems.
 */
const MAX_PAIRS = 20_000_000;
const MAX_PASSES = 50;
const NONE = -1;

export function saturate(situation: IndexedProblem): Saturation {
  return new Saturator(situation).run();
}

/** The inferred order of two writers, with the reason. */
interface Inference {
  readonly pair: WriterPair;
  /** The edge that would close a cycle under the opposite order. */
  readonly closing: SolverEdge;
  /**
   * The start of the path that `closing` would turn into a cycle. The path ends
   * at `to`. Both are moments (the begin or commit of a transaction).
   */
  readonly from: number;
  readonly to: number;
  /** The number of earlier inferences whose edges the path may use. */
  readonly known: number;
}

class Saturator {
  /**
   * The edges between moments. An edge that comes from inference `i` has the
   * label `~i`. Any other label encodes a relation and a key.
   */
  readonly #edges = new EdgeList();
  readonly #inferences: Inference[] = [];
  readonly #writersOf: Graph;
  #graph: Graph;
  #clocks?: Clocks;
  /** The path finder for the final graph. */
  #paths?: PathFinder;
  #steps = 0;

  constructor(private readonly s: IndexedProblem) {
    const { keyCount, writeKey } = s.problem.registers;
    const writes = new EdgeList();
    writeKey.forEach((k, w) => writes.push(k, w, 1));
    this.#writersOf = Graph.of(keyCount, writes);
    this.#addCertain();
    this.#graph = Graph.of(s.moments, this.#edges);
  }

  run(): Saturation {
    let contradiction: SolverEdge[][] = [];
    let lateness: Float64Array | undefined;
    if (this.#size() <= MAX_PAIRS) {
      for (let pass = 0; pass < MAX_PASSES; pass++) {
        const order = this.#topological();
        if (order.length < this.s.moments) {
          contradiction = this.#contradict(order);
          break;
        }
        this.#clocks ??= new Clocks(this.#graph, order, sessionLabels);
        if (this.#clocks.size > MAX_CLOCK_ENTRIES) break;
        this.#clocks.tick(this.#graph, order);
        if (!this.#infer()) {
          const moments = this.#clocks.lateness(this.#graph, order);
          lateness = Float64Array.from(
            { length: this.s.count },
            (_, t) => moments[this.s.commit(t)],
          );
          break;
        }
        this.#graph = Graph.of(this.s.moments, this.#edges);
      }
    }
    const clockSteps = this.#clocks?.steps ?? 0;
    this.#clocks = undefined;
    return {
      inferred: this.#inferences.map(({ pair }) => pair),
      contradiction,
      lateness,
      explain: (i) => this.#explain([i]),
      steps: this.#steps + clockSteps,
    };
  }

  /**
   * Returns the number of writer-writer and writer-reader pairs that a pass
   * must examine.
   */
  #size(): number {
    const { start, to } = this.#writersOf;
    const { readers } = this.s;
    let size = 0;
    for (let k = 0; k + 1 < start.length; k++) {
      let reads = 0;
      for (let i = start[k]; i < start[k + 1]; i++) {
        reads += 1 + readers.start[to[i] + 1] - readers.start[to[i]];
      }
      size += reads * (start[k + 1] - start[k]);
    }
    return size;
  }

  #add(from: number, to: number, rel: number, key: number): void {
    const { s } = this;
    if (rel === Rel.rw) {
      this.#edges.push(s.begin(from), s.commit(to), labelOf(rel, key));
    } else this.#edges.push(s.commit(from), s.begin(to), labelOf(rel, key));
  }

  #addCertain(): void {
    const { s } = this;
    const { known, registers } = s.problem;
    const { writeStart, writeKey, readStart } = registers;
    known.forEach((from, to, rel) => this.#add(from, to, rel, NONE));
    const written = new Int32Array(registers.keyCount).fill(NONE);
    for (let t = 0; t < s.count; t++) {
      if (s.isSnapshot) this.#edges.push(s.begin(t), s.commit(t), 0);
      for (let w = writeStart[t]; w < writeStart[t + 1]; w++) {
        written[writeKey[w]] = t;
      }
      for (let i = readStart[t]; i < readStart[t + 1]; i++) {
        const version = s.readVersion[i];
        const key = s.keyOf(version);
        const writer = s.writerOf[version];
        if (writer >= 0) this.#add(writer, t, Rel.wr, key);
        if (written[key] !== t) continue;
        // This transaction overwrote the version that it read, so all other
        // readers of that version precede this transaction.
        const { start, to } = s.readers;
        for (let r = start[version]; r < start[version + 1]; r++) {
          if (to[r] !== t) this.#add(to[r], t, Rel.rw, key);
        }
      }
    }
    const { start, to } = this.#writersOf;
    for (let k = 0; k < registers.keyCount; k++) {
      const initial = s.initialOf(k);
      const { readers } = s;
      for (
        let r = readers.start[initial];
        r < readers.start[initial + 1];
        r++
      ) {
        for (let i = start[k]; i < start[k + 1]; i++) {
          const writer = s.writerOf[to[i]];
          if (writer !== readers.to[r]) {
            this.#add(readers.to[r], writer, Rel.rw, k);
          }
        }
      }
    }
  }

  /**
   * Sorts the moments topologically. Moments that are on a cycle or reachable
   * from a cycle are omitted.
   */
  #topological(): Int32Array {
    const { size, start, to } = this.#graph;
    const open = new Int32Array(size);
    for (const v of to) open[v]++;
    const order = new Int32Array(size);
    let end = 0;
    for (let v = 0; v < size; v++) if (open[v] === 0) order[end++] = v;
    for (let i = 0; i < end; i++) {
      const v = order[i];
      for (let e = start[v]; e < start[v + 1]; e++) {
        if (--open[to[e]] === 0) order[end++] = to[e];
      }
    }
    return order.subarray(0, end);
  }

  #isBefore(u: number, v: number): boolean {
    return this.#clocks?.isBefore(u, v) ?? false;
  }

  /** Runs one pass, and returns whether it inferred anything new. */
  #infer(): boolean {
    const { start, to } = this.#writersOf;
    const known = this.#inferences.length;
    for (let k = 0; k + 1 < start.length; k++) {
      for (let i = start[k]; i < start[k + 1]; i++) {
        spendTime(start[k + 1] - start[k]);
        for (let j = start[k]; j < start[k + 1]; j++) {
          if (i !== j) this.#test(to[i], to[j], known);
        }
      }
    }
    return this.#inferences.length > known;
  }

  /**
   * Infers that the writer of `v` precedes the writer of `w` if the opposite
   * order would create a cycle.
   */
  #test(v: number, w: number, known: number): void {
    const { s } = this;
    const { readers } = s;
    this.#steps++;
    const a = s.writerOf[v];
    const b = s.writerOf[w];
    const key = s.keyOf(v);
    const given: WriterPair = [b, a];
    if (this.#isBefore(s.begin(a), s.commit(b))) {
      const closing = { from: b, to: a, rel: Rel.ww, key, given };
      this.#conclude(v, b, closing, s.begin(a), s.commit(b), known);
      return;
    }
    for (let r = readers.start[w]; r < readers.start[w + 1]; r++) {
      const reader = readers.to[r];
      this.#steps++;
      if (reader === a) continue;
      if (!this.#isBefore(s.commit(a), s.begin(reader))) continue;
      const closing = { from: reader, to: a, rel: Rel.rw, key, given };
      this.#conclude(v, b, closing, s.commit(a), s.begin(reader), known);
      return;
    }
  }

  /**
   * Records that the writer of `v` precedes `b`, and adds the edges that are
   * not already implied.
   */
  #conclude(
    v: number,
    b: number,
    closing: SolverEdge,
    from: number,
    to: number,
    known: number,
  ): void {
    const { s } = this;
    const { readers } = s;
    const a = s.writerOf[v];
    const label = ~this.#inferences.length;
    const before = this.#edges.length;
    if (!this.#isBefore(s.commit(a), s.begin(b))) {
      this.#edges.push(s.commit(a), s.begin(b), label);
    }
    for (let r = readers.start[v]; r < readers.start[v + 1]; r++) {
      const reader = readers.to[r];
      if (reader === b || this.#isBefore(s.begin(reader), s.commit(b))) {
        continue;
      }
      this.#edges.push(s.begin(reader), s.commit(b), label);
    }
    if (this.#edges.length === before) return;
    this.#inferences.push({ pair: [a, b], closing, from, to, known });
  }

  /**
   * Returns a cycle of the graph, followed by the cycles that justify its
   * inferred edges.
   */
  #contradict(order: Int32Array): SolverEdge[][] {
    const { size, start, to } = this.#graph;
    const isOutside = new Uint8Array(size);
    for (const v of order) isOutside[v] = 1;
    // Every unsorted moment has an unsorted predecessor, so walking backward
    // reaches a cycle.
    const from = new Int32Array(size).fill(NONE);
    for (let v = 0; v < size; v++) {
      if (isOutside[v] === 1) continue;
      for (let e = start[v]; e < start[v + 1]; e++) from[to[e]] = v;
    }
    let v = from.findIndex((before, w) => before !== NONE && !isOutside[w]);
    const seen = new Set<number>();
    for (; !seen.has(v); v = from[v]) seen.add(v);
    const cycle = this.#path(from[v], v, this.#inferences.length).concat(
      this.#path(v, from[v], this.#inferences.length),
    );
    return [cycle, ...this.#explain(this.#used(cycle))];
  }

  #explain(inferences: Iterable<number>): SolverEdge[][] {
    const cycles: SolverEdge[][] = [];
    const needed = new Set(inferences);
    for (const i of needed) {
      const { from, to, closing, known } = this.#inferences[i];
      const cycle = [...this.#path(from, to, known), closing];
      cycles.push(cycle);
      for (const other of this.#used(cycle.slice(0, -1))) needed.add(other);
    }
    return cycles;
  }

  readonly #inferenceOf = new Map<SolverEdge, number>();

  #used(cycle: readonly SolverEdge[]): number[] {
    return cycle.flatMap((edge) => this.#inferenceOf.get(edge) ?? []);
  }

  /**
   * Returns a shortest path between two moments.
   *
   * @param known the number of inferences whose edges may be used
   */
  #path(from: number, to: number, known: number): SolverEdge[] {
    this.#paths ??= new PathFinder(this.#graph);
    const way = this.#paths.shortest(
      from,
      to,
      (_, label) => label >= 0 || ~label < known,
    );
    if (way === undefined) throw new Error("no path justifies an inference");
    return way.map(({ from, to, label }) => this.#edgeOf(from, to, label))
      .filter(({ rel }) => rel !== 0);
  }

  #edgeOf(u: number, v: number, label: number): SolverEdge {
    const { s } = this;
    const [from, to] = [s.txnOf(u), s.txnOf(v)];
    if (label >= 0) return { from, to, rel: label & 31, key: (label >> 5) - 1 };
    const { pair } = this.#inferences[~label];
    const isWrite = from === pair[0] && u === s.commit(from) &&
      v === s.begin(to);
    const edge = {
      from,
      to,
      rel: isWrite ? Rel.ww : Rel.rw,
      key: this.#inferences[~label].closing.key,
      given: pair,
    };
    this.#inferenceOf.set(edge, ~label);
    return edge;
  }
}

const labelOf = (rel: number, key: number) => rel + 32 * (key + 1);

/**
 * The labels of the edges within a session. `Clocks` prefers these edges when
 * it splits the graph into chains.
 */
const sessionLabels: ReadonlySet<number> = new Set([
  0,
  labelOf(Rel.process, NONE),
]);
