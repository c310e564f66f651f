/**
 * Summarizes what a search has covered.
 *
 * @module
 */
import { type FaultStep } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";
import { MAX_BEHAVIORS } from "./corpus.ts";
import { type FuzzResult } from "./fuzzer.ts";

/** The settings whose ranges are reported. */
const measures = {
  nodes: (run: SimulatedRun) => run.nodeIds.length,
  clients: (run: SimulatedRun) => run.concurrency,
  timeLimit: (run: SimulatedRun) => run.timeLimit,
  rate: (run: SimulatedRun) => run.rate,
  latency: (run: SimulatedRun) => run.latency,
};

/** The lowest and the highest value of a setting. */
export type Range = readonly [min: number, max: number];

/** The totals of a search. */
export interface Totals {
  runs: number;
  /** The number of runs with a valid verdict. */
  validRuns: number;
  /**
   * The number of runs that checked `--recovers-within` or `--availability`.
   */
  livenessRuns: number;
  operations: number;
  messages: number;
  /** The number of faults that the adversary injected, by kind of step. */
  readonly steps: Partial<Record<FaultStep["do"], number>>;
  /** The number of faults of one-way and custom nemeses. */
  otherFaults: number;
  readonly ranges: Partial<Record<keyof typeof measures, Range>>;
  /** The number of distinct sequences of three events at a node. */
  behaviors: number;
  /** The number of the last run that reached a new behavior. */
  lastNewBehavior: number;
}

export class Statistics {
  readonly totals: Totals = {
    runs: 0,
    validRuns: 0,
    livenessRuns: 0,
    operations: 0,
    messages: 0,
    steps: {},
    otherFaults: 0,
    ranges: {},
    behaviors: 0,
    lastNewBehavior: 0,
  };
  /** The corpus cannot supply this set, because it omits the latest runs. */
  readonly #behaviors = new Set<number>();
  /**
   * The notes of the first run that requested a membership change. The list is
   * emptied once such a run has no notes, because its requests then had an
   * effect.
   */
  #membershipNotes: readonly string[] | undefined;

  /** Sentences about claimed faults that had no effect in any run. */
  get notes(): readonly string[] {
    return this.#membershipNotes ?? [];
  }

  add({ number, job: { run }, verdict }: FuzzResult): void {
    const { totals } = this;
    totals.runs++;
    if (verdict.valid === true) totals.validRuns++;
    if (run.recoversWithin !== undefined || run.availability !== undefined) {
      totals.livenessRuns++;
    }
    totals.operations += verdict.operations;
    totals.messages += verdict.messages;
    totals.otherFaults += verdict.faults;
    for (const name of keysOf(measures)) {
      const value = measures[name](run);
      const [min, max] = totals.ranges[name] ?? [value, value];
      totals.ranges[name] = [Math.min(min, value), Math.max(max, value)];
    }
    if (verdict.adversary === undefined) return;
    const { counts, behaviors } = verdict.adversary;
    if (counts["remove-member"] !== undefined) {
      const { skippedFaultNotes } = verdict;
      this.#membershipNotes = skippedFaultNotes
        ? this.#membershipNotes ?? skippedFaultNotes
        : [];
    }
    for (const kind of keysOf(counts)) {
      totals.steps[kind] = (totals.steps[kind] ?? 0) + (counts[kind] ?? 0);
    }
    if (this.#behaviors.size >= MAX_BEHAVIORS) return;
    for (const hash of behaviors.hashes) this.#behaviors.add(hash);
    if (this.#behaviors.size > totals.behaviors) {
      totals.lastNewBehavior = number;
    }
    totals.behaviors = this.#behaviors.size;
  }
}

const keysOf = <T extends object>(record: T) =>
  Object.keys(record) as (keyof T)[];
