/**
 * Tracks the progress and the verdicts of a search over many seeds.
 *
 * @module
 */
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Verdict } from "@glomers/search";
import { plain } from "@glomers/checkers/findings";

/**
 * The kinds of search. `all` tries every seed, and `first` starts no run after
 * an invalid one. With `fuzz`, the fuzzer chooses the settings and faults of each
 * run, and stops at the first failure.
 */
export const SEARCH_KINDS = ["all", "first", "fuzz"] as const;

/** The way in which a search repeats a run. */
export interface SearchMode {
  /** The number of seeds. */
  readonly count: number;
  readonly kind: typeof SEARCH_KINDS[number];
}

/** The settings of a search. */
export interface SearchOptions extends SearchMode {
  /**
   * The base run. The search derives its seeds by appending a number to this
   * run's seed.
   */
  readonly run: SimulatedRun;
}

/** The largest number of runs, each of which is drawn as a square in a grid. */
export const MAX_RUNS = 10_000;

/** @throws {RangeError} if the text is not a number of runs that the lab can draw */
export function parseCount(text: string): number {
  const count = Number(text);
  if (Number.isInteger(count) && count >= 1 && count <= MAX_RUNS) return count;
  throw new RangeError(
    `the number of runs must be an integer from 1 to ${MAX_RUNS}, got "${text}"`,
  );
}

/**
 * The state of a search. Seeds are identified by their index, starting at 0.
 */
export class Search {
  readonly run: SimulatedRun;
  readonly count: number;
  /** The verdicts by index. Unfinished runs have none. */
  readonly verdicts: (Verdict | undefined)[];
  readonly running = new Set<number>();
  /** The indexes of the invalid and unknown runs, in ascending order. */
  readonly failures: number[] = [];
  /**
   * The indexes of the invalid and unknown runs, grouped by kind of finding.
   * The command line groups them in the same way.
   */
  readonly kinds = new Map<string, number[]>();
  valid = 0;
  invalid = 0;
  unknown = 0;
  isOver = false;
  /**
   * An error that prevents the program from running with any seed, or an empty
   * string if there is no such error.
   */
  error = "";
  /** The runs that the fuzzer has chosen, by index. */
  readonly #fuzzedRuns: SimulatedRun[] = [];
  #next = 0;

  constructor(readonly options: SearchOptions) {
    const { run, count } = options;
    this.run = run;
    this.count = count;
    this.verdicts = Array.from({ length: count });
  }

  /** The number of finished runs. */
  get done(): number {
    return this.valid + this.invalid + this.unknown;
  }

  /**
   * Returns the run at an index. Seeds are numbered as in `simulate --seeds`.
   */
  seedOf(at: number): SimulatedRun {
    return this.#fuzzedRuns[at] ??
      { ...this.run, seed: `${this.run.seed}/${at + 1}` };
  }

  /** Returns the index of a run, if it belongs to this search. */
  indexOf(run: SimulatedRun): number | undefined {
    if (this.options.kind === "fuzz") {
      const at = this.#fuzzedRuns.findIndex((other) =>
        other.seed === run.seed && isSameRun(other, run)
      );
      return at < 0 ? undefined : at;
    }
    const base = `${this.run.seed}/`;
    if (!run.seed.startsWith(base)) return undefined;
    const at = Number(run.seed.slice(base.length)) - 1;
    const isIndex = Number.isInteger(at) && at >= 0 && at < this.count;
    return isIndex && isSameRun(run, this.seedOf(at)) ? at : undefined;
  }

  /**
   * Marks the next seed as running and returns its index, or `undefined` if the
   * search should stop.
   */
  begin(): number | undefined {
    const hasEnough = this.options.kind === "first" && this.invalid > 0;
    if (this.isOver || hasEnough || this.#next >= this.count) return undefined;
    this.running.add(this.#next);
    return this.#next++;
  }

  /** Records a run that the fuzzer has chosen. */
  addFuzzed(run: SimulatedRun, verdict: Verdict): void {
    const at = this.#fuzzedRuns.push(run) - 1;
    // Heavy faults make many runs inconclusive, which is not the program's
    // fault.
    if (verdict.valid !== "unknown") return this.end(at, verdict);
    this.verdicts[at] = verdict;
    this.unknown++;
  }

  end(at: number, verdict: Verdict): void {
    this.running.delete(at);
    this.verdicts[at] = verdict;
    const { valid, kinds } = verdict;
    if (valid === true) {
      this.valid++;
      return;
    }
    insert(this.failures, at);
    if (valid === false) this.invalid++;
    else this.unknown++;
    for (const kind of valid === false ? kinds : ["unknown"]) {
      const found = this.kinds.get(kind) ?? [];
      insert(found, at);
      this.kinds.set(kind, found);
    }
  }
}

/**
 * Returns whether two runs have identical settings, in which case the
 * deterministic simulation produces the same messages for both.
 */
export const isSameRun = (a: SimulatedRun, b: SimulatedRun): boolean =>
  JSON.stringify(Object.entries(a).toSorted()) ===
    JSON.stringify(Object.entries(b).toSorted());

/**
 * Inserts a number into a sorted list. The scan starts at the end of the list
 * because most runs finish in index order.
 */
function insert(list: number[], n: number): void {
  list.splice(list.findLastIndex((item) => item < n) + 1, 0, n);
}

/** Returns a short label for a verdict, such as `passed` or `lost, stale`. */
export const verdictLabel = ({ valid, kinds }: Verdict): string =>
  valid === true
    ? "passed"
    : kinds.join(", ") || (valid === false ? "failed" : "unknown");

/** Returns the headline of the first finding, if there is one. */
export const firstHeadline = ({ findings }: Verdict): string | undefined =>
  findings.length > 0 ? plain(findings[0].headline) : undefined;

/**
 * Returns each kind of finding with the indexes of the runs that produced it,
 * starting with the most frequent kind.
 */
export const kindsOf = (
  { kinds }: Search,
): [kind: string, places: readonly number[]][] =>
  [...kinds].toSorted(([a, x], [b, y]) =>
    y.length - x.length || (a < b ? -1 : 1)
  );
