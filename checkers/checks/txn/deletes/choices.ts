/**
 * Chooses a source for each read of null so that no known conflict recurs. The
 * search is backtracking with learned conflicts (Ginsberg, Dynamic
 * Backtracking, 1993).
 *
 * @module
 */
import { type NullRead } from "./sources.ts";

/** The source of each read, both identified by their micro-operations. */
export type SourceChoice = ReadonlyMap<number, number>;

/** Sources that cannot all be right. */
interface Conflict {
  readonly choice: SourceChoice;
  /** The reads from which the conflict follows. */
  readonly reads: ReadonlySet<number>;
}

/** The outcome of {@linkcode SourceChoices.next}. */
export type Proposal =
  | { readonly choice: SourceChoice }
  | { readonly unexplained: readonly NullRead[] };

/** Proposes choices until the conflicts rule out all of them. */
export class SourceChoices {
  /** The conflicts, each listed under its last read. */
  readonly #conflicts = new Map<number, Conflict[]>();
  /**
   * The sources that are currently considered for each read. Distant sources
   * are rarely right, so they are added only when the near ones are exhausted.
   */
  readonly #considered: Map<number, number[]>;
  readonly #positions: ReadonlyMap<number, number>;

  /**
   * @param reads the reads, in the order of their micro-operations
   * @param spend records work, and returns false once the limit is reached
   */
  constructor(
    private readonly reads: readonly NullRead[],
    private readonly spend: (work: number) => boolean,
  ) {
    this.#considered = new Map(
      reads.map((read) => [read.step, firstSources(read, 1)]),
    );
    this.#positions = new Map(reads.map(({ step }, i) => [step, i]));
  }

  /** Records that the sources of a nonempty choice cannot all be right. */
  exclude(choice: SourceChoice): void {
    add(this.#conflicts, { choice, reads: new Set(choice.keys()) });
  }

  /** Returns a proposal, or undefined if the work limit was reached. */
  next(): Proposal | undefined {
    const choice = new Map<number, number>();
    let learned = new Map<number, Conflict[]>();
    for (let i = 0; i < this.reads.length;) {
      const { step } = this.reads[i];
      const known = [this.#conflicts, learned]
        .flatMap((conflicts) => conflicts.get(step) ?? []);
      if (!this.spend(known.length / 16)) return undefined;
      const conflict = this.#choose(step, known, choice);
      if (conflict === undefined) {
        i++;
      } else if (conflict.choice.size > 0) {
        i = this.#positions.get(add(learned, conflict)) ?? 0;
      } else {
        const involved = this.reads.filter((r) => conflict.reads.has(r.step));
        if (!this.#considerMore(involved)) return { unexplained: involved };
        // The learned conflicts assumed that there were no further sources.
        learned = new Map();
        i = 0;
      }
    }
    return { choice };
  }

  /**
   * Adds a source for one read to `choice`. If every source is excluded,
   * returns the conflict among earlier reads that excludes them.
   */
  #choose(
    step: number,
    known: readonly Conflict[],
    choice: Map<number, number>,
  ): Conflict | undefined {
    const reasons: Conflict[] = [];
    for (const source of this.#considered.get(step) ?? []) {
      choice.set(step, source);
      const reason = known.find((conflict) =>
        conflict.choice.get(step) === source &&
        conflict.choice.entries().every(([r, s]) => choice.get(r) === s)
      );
      if (reason === undefined) return undefined;
      reasons.push(reason);
    }
    const earlier = new Map(reasons.flatMap((reason) => [...reason.choice]));
    earlier.delete(step);
    const reads = new Set(reasons.flatMap((reason) => [...reason.reads]));
    return { choice: earlier, reads: reads.add(step) };
  }

  /** Returns false if all sources of the reads were already considered. */
  #considerMore(reads: readonly NullRead[]): boolean {
    let hasMore = false;
    for (const read of reads) {
      const count = this.#considered.get(read.step)?.length ?? 0;
      const sources = firstSources(read, 2 * count);
      this.#considered.set(read.step, sources);
      hasMore ||= sources.length > count;
    }
    return hasMore;
  }
}

function firstSources({ sources }: NullRead, count: number): number[] {
  return Iterator.from(sources()).take(count).toArray();
}

/** Lists a conflict under its last read, and returns that read. */
function add(conflicts: Map<number, Conflict[]>, conflict: Conflict): number {
  const last = Math.max(...conflict.choice.keys());
  conflicts.getOrInsert(last, []).push(conflict);
  return last;
}
