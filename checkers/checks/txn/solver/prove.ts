/**
 * Builds a human-readable proof that a small set of transactions has no valid
 * order. The proof first infers the order of each pair of writers whose
 * opposite order would immediately create a cycle. It ends either with a cycle
 * or with a case split in which both cases lead to cycles.
 *
 * @module
 */
import {
  classify,
  type CycleEdge,
  Rel,
  type RelName,
} from "../../dependencies/cycles.ts";
import {
  IndexedProblem,
  type Problem,
  type SolverEdge,
  type SolverLevel,
  type WriterPair,
} from "./problem.ts";
import { type FindingType } from "../../../findings/finding_kinds.ts";

/** A cycle whose edges may depend on the order of two writers. */
type Cycle = readonly SolverEdge[];

/** The inferred order of two writers of a key. */
interface Inference {
  readonly pair: WriterPair;
  /** The cycle that the opposite order would create. */
  readonly otherwise: Cycle;
}

/** A proof that no valid order exists. */
export interface Proof {
  readonly inferred: readonly Inference[];
  readonly end:
    | { readonly cycle: Cycle }
    /** A case split on the order of a pair of writers. */
    | {
      readonly pair: WriterPair;
      readonly before: Proof;
      readonly after: Proof;
    };
}

/**
 * Returns a proof that the problem is unsatisfiable, or undefined if the
 * problem has a solution.
 */
export function prove(problem: Problem, level: SolverLevel): Proof | undefined {
  return new Prover(new IndexedProblem(problem, level)).prove([]);
}

/**
 * Returns all cycles of a proof. Every possible order of the writers produces
 * at least one of these cycles.
 */
export function cyclesOf({ inferred, end }: Proof): Cycle[] {
  return [
    ...("cycle" in end
      ? [end.cycle]
      : [...cyclesOf(end.before), ...cyclesOf(end.after)]),
    ...inferred.map(({ otherwise }) => otherwise),
  ];
}

/** The cycle types, from the most severe to the least. */
const kinds = ["G0", "G1c", "G-single-item", "G-nonadjacent-item", "G2-item"];
const suffixes = ["", "-process", "-realtime"];

/**
 * Returns the anomaly type that covers all cycles of a proof. The result
 * combines the least severe type among the cycles with the strongest time order
 * (session or real-time) that any of them uses.
 */
export function typeOfProof(proof: Proof): FindingType {
  const types = cyclesOf(proof).map((cycle) => classify(cycle.map(stepOf)));
  const kind = kinds.findLast((kind) =>
    types.some((type) => suffixes.some((suffix) => type === kind + suffix))
  );
  const suffix = suffixes.findLast((candidate) =>
    types.some((type) => type.endsWith(candidate))
  );
  return `${kind}${suffix}` as FindingType;
}

export function stepOf({ from, to, rel }: SolverEdge): CycleEdge {
  return { from, to, rel: nameOf(rel) };
}

function nameOf(rel: number): RelName {
  if (rel === Rel.ww) return "ww";
  if (rel === Rel.wr) return "wr";
  if (rel === Rel.rw) return "rw";
  return rel === Rel.process ? "process" : "realtime";
}

/**
 * The maximum number of writer pairs to try for the first case split. The pair
 * that gives the shortest proof is used.
 */
const SPLIT_CANDIDATES = 8;

class Prover {
  readonly #pairs: readonly WriterPair[];
  readonly #certain: readonly SolverEdge[];

  constructor(private readonly s: IndexedProblem) {
    this.#pairs = this.#writers();
    this.#certain = this.#certainEdges();
  }

  prove(
    given: readonly WriterPair[],
    tried = SPLIT_CANDIDATES,
  ): Proof | undefined {
    const orders = [...given];
    const inferred: Inference[] = [];
    for (;;) {
      const edges = this.#edges(orders);
      const cycle = this.#shortest(edges);
      if (cycle !== undefined) return withoutUnused(inferred, { cycle });
      const open = this.#pairs.filter(([a, b]) =>
        !orders.some((pair) => pair.includes(a) && pair.includes(b))
      );
      let best: Inference | undefined;
      for (
        const pair of open.flatMap(([a, b]): WriterPair[] => [[a, b], [b, a]])
      ) {
        const [after, before] = pair;
        const otherwise = this.#shortest([...edges, ...this.#given(pair)]);
        if (otherwise === undefined) continue;
        const inference = { pair: [before, after], otherwise } as const;
        if (best === undefined || costOf(inference) < costOf(best)) {
          best = inference;
        }
      }
      if (best === undefined) return this.#split(inferred, orders, open, tried);
      inferred.push(best);
      orders.push(best.pair);
    }
  }

  #split(
    inferred: readonly Inference[],
    orders: readonly WriterPair[],
    open: readonly WriterPair[],
    tried: number,
  ): Proof | undefined {
    let best: Proof | undefined;
    for (const [a, b] of open.slice(0, tried)) {
      const before = this.prove([...orders, [a, b]], 1);
      const after = this.prove([...orders, [b, a]], 1);
      if (before === undefined || after === undefined) return undefined;
      const proof = withoutUnused(inferred, { pair: [a, b], before, after });
      if (best === undefined || sizeOf(proof) < sizeOf(best)) best = proof;
    }
    return best;
  }

  /** Returns the pairs of transactions that wrote the same key. */
  #writers(): WriterPair[] {
    const { count } = this.s;
    const pairs: WriterPair[] = [];
    for (let b = 0; b < count; b++) {
      for (let a = 0; a < b; a++) {
        if (this.#shared(a, b).length > 0) pairs.push([a, b]);
      }
    }
    return pairs;
  }

  /** Returns the versions that `a` wrote to keys that `b` also wrote. */
  #shared(a: number, b: number): number[] {
    const keys = this.#writes(b).map((w) => this.s.keyOf(w));
    return this.#writes(a).filter((w) => keys.includes(this.s.keyOf(w)));
  }

  #writes(t: number): number[] {
    const { writeStart } = this.s.problem.registers;
    const count = writeStart[t + 1] - writeStart[t];
    return Array.from({ length: count }, (_, i) => writeStart[t] + i);
  }

  #readers(version: number): Int32Array {
    const { readers } = this.s;
    return readers.to.subarray(
      readers.start[version],
      readers.start[version + 1],
    );
  }

  #certainEdges(): SolverEdge[] {
    const { s } = this;
    const edges: SolverEdge[] = [];
    s.problem.known.forEach((from, to, rel) => {
      edges.push({ from, to, rel, key: -1 });
      if (rel === Rel.ww) edges.push(...this.#consequences([from, to]));
    });
    for (let v = 0; v < s.versionCount; v++) {
      const from = s.writerOf[v];
      const key = s.keyOf(v);
      for (const reader of this.#readers(v)) {
        if (from >= 0) edges.push({ from, to: reader, rel: Rel.wr, key });
        for (let b = 0; b < s.count; b++) {
          const isAfter = from < 0 || s.hasRead(b, v);
          if (b === reader || !isAfter) continue;
          if (!this.#writes(b).some((w) => s.keyOf(w) === key)) continue;
          edges.push({ from: reader, to: b, rel: Rel.rw, key });
        }
      }
    }
    return edges;
  }

  #edges(orders: readonly WriterPair[]): SolverEdge[] {
    return [...this.#certain, ...orders.flatMap((pair) => this.#given(pair))];
  }

  /** Returns the edges that follow from an order of two writers. */
  #given(given: WriterPair): SolverEdge[] {
    const [a, b] = given;
    const [first] = this.#shared(a, b);
    return [
      { from: a, to: b, rel: Rel.ww, key: this.s.keyOf(first), given },
      ...this.#consequences(given).map((edge) => ({ ...edge, given })),
    ];
  }

  /**
   * Returns the rw edges from the readers of `a`'s versions to the later writer
   * `b`.
   */
  #consequences([a, b]: WriterPair): SolverEdge[] {
    return this.#shared(a, b).flatMap((version) =>
      [...this.#readers(version)].filter((reader) => reader !== b)
        .map((from) => ({
          from,
          to: b,
          rel: Rel.rw,
          key: this.s.keyOf(version),
        }))
    );
  }

  /** Finds a shortest cycle by breadth-first search from each transaction. */
  #shortest(edges: readonly SolverEdge[]): Cycle | undefined {
    const { s } = this;
    const next = Map.groupBy(
      edges,
      ({ from, rel }) => rel === Rel.rw ? s.begin(from) : s.commit(from),
    );
    let best: Cycle | undefined;
    for (let t = 0; t < s.count; t++) {
      const cameBy = new Map<number, readonly SolverEdge[]>();
      const reach = (moment: number, path: readonly SolverEdge[]) => {
        if (!cameBy.has(moment)) cameBy.set(moment, path);
        const commit = s.commit(s.txnOf(moment));
        if (!cameBy.has(commit)) cameBy.set(commit, path);
      };
      reach(s.begin(t), []);
      search:
      for (const [moment, path] of cameBy) {
        if (best !== undefined && path.length + 1 >= best.length) break;
        for (const edge of next.get(moment) ?? []) {
          const { to, rel } = edge;
          const end = rel === Rel.rw ? s.commit(to) : s.begin(to);
          if (end === s.begin(t)) {
            best = [...path, edge];
            break search;
          }
          reach(end, [...path, edge]);
        }
      }
    }
    return best;
  }
}

/**
 * Returns the cost of an inference, which is the length of its cycle. Among
 * cycles of equal length, those with fewer rw edges cost less, because rw edges
 * make a proof harder to understand.
 */
function costOf({ otherwise }: Inference): number {
  const subtle = otherwise.filter(({ rel }) => rel === Rel.rw).length;
  return otherwise.length + subtle / (otherwise.length + 1);
}

/** Returns the total number of edges in a proof. */
function sizeOf(proof: Proof): number {
  return cyclesOf(proof).reduce((sum, cycle) => sum + cycle.length, 0);
}

/** Builds a proof, omitting the inferences that it does not use. */
function withoutUnused(
  inferred: readonly Inference[],
  end: Proof["end"],
): Proof {
  const used = cyclesOf({ inferred: [], end });
  const kept: Inference[] = [];
  for (const inference of inferred.toReversed()) {
    const [a, b] = inference.pair;
    const isUsed = used.flat().some(({ given }) =>
      given?.[0] === a && given[1] === b
    );
    if (!isUsed) continue;
    kept.unshift(inference);
    used.push(inference.otherwise);
  }
  return { inferred: kept, end };
}
