/**
 * Chooses the runs of a stage's benchmark, and judges their figures.
 *
 * @module
 */
import { type Figures, type Stage } from "@glomers/exercises";
import { type EarlyMiss } from "../watchers/limit_watcher.ts";
import { MIN_MESSAGE_LIMIT } from "../watchers/message_limit.ts";
import { type FailingRun } from "../shrink/failing_run.ts";
import { type SeedJob } from "../verdict.ts";
import { hasFlyIoBenchmark } from "./fly_io.ts";
import {
  exceededLimits,
  furtherRuns,
  medianFigures,
  NEAR,
  rangeOf,
  stageFigures,
  withStoreUse,
} from "./stage_figures.ts";
import { benchmarkFlags, runWith } from "./stage_jobs.ts";
import { type StageResult } from "./stage_result.ts";

/** The most runs of a benchmark that is near a limit. */
const MAX_RUNS = 9;
const MAX_TRACED_RUNS = 5;

/** The length of a run that shows a high median or many messages, in seconds. */
const SAMPLE_SECONDS = 4;
/**
 * The time within which any latency above the limit ends a run, in ms. A node
 * that exceeds it so soon probably does so with every seed.
 */
const EARLY_EXCESS = 1000 * SAMPLE_SECONDS;

export interface BenchmarkOptions {
  readonly program: string;
  readonly isExecutable?: boolean;
  readonly hasFewerRuns?: boolean;
  /** Whether a slow run ends once it can no longer meet its limits. */
  readonly stopsEarly?: boolean;
}

/** The part of a stage's result that the benchmark decides. */
export type Performance = Pick<
  StageResult,
  "figures" | "flyIoFigures" | "range" | "exceeded" | "overLimit" | "miss"
>;

interface MeasuredRun extends FailingRun {
  readonly figures: Figures;
}

interface StoppedRun extends FailingRun {
  readonly miss: EarlyMiss;
}

export class Benchmark {
  readonly #limits: Partial<Figures> | undefined;
  readonly #maxRuns: number;
  readonly #measured: MeasuredRun[] = [];
  /** The runs that ended early, each of which would have missed a limit. */
  readonly #stopped: StoppedRun[] = [];
  #lastNumber = 0;

  constructor(
    private readonly stage: Stage,
    private readonly options: BenchmarkOptions,
  ) {
    this.#limits = stage.benchmark.limits;
    this.#maxRuns = options.hasFewerRuns ? MAX_TRACED_RUNS : MAX_RUNS;
  }

  /** Returns the runs to perform next, or none if the figures are settled. */
  nextJobs(): SeedJob[] {
    if (this.#lastNumber === 0) {
      const { hasFewerRuns } = this.options;
      return this.#newJobs(hasFewerRuns ? 1 : this.stage.benchmark.seeds);
    }
    if (this.isClearMiss) return [];
    if (this.#stopped.length === 0) {
      const runs = this.#measured.map(({ figures }) => figures);
      return this.#newJobs(
        furtherRuns(runs, this.#limits ?? {}, this.#maxRuns),
      );
    }
    // If the seeds disagree, the figures of the stopped runs are needed too.
    return this.#measured.length === 0
      ? this.#newJobs(this.#majority - this.#stopped.length)
      : this.#stopped.splice(0).map(({ run }) => this.#jobFor(run.seed));
  }

  /** Records a run that was valid, or that ended because it missed a limit. */
  add({ run, verdict }: FailingRun): void {
    const { miss, figures } = verdict;
    if (miss !== undefined) this.#stopped.push({ run, verdict, miss });
    else if (figures === undefined) {
      throw new Error(`the run with seed ${run.seed} returned no figures`);
    } else {
      this.#measured.push({ run, verdict, figures: stageFigures(figures) });
    }
  }

  /** Whether the runs that ended early decide the result. */
  get isClearMiss(): boolean {
    return this.#decisiveRun() !== undefined;
  }

  /** The figures of the runs that were finished. */
  get figures(): Figures[] {
    return this.#measured.map(({ figures }) => figures);
  }

  /** Returns the result, once there are no further jobs. */
  performance(): Performance {
    const decisive = this.#decisiveRun();
    if (decisive !== undefined) {
      const { miss } = decisive;
      const overLimit = shortened(decisive, miss.time / 1000);
      const runs = this.#stopped.length;
      return { miss: { ...miss, runs }, exceeded: [miss.figure], overLimit };
    }
    const runs = this.figures;
    const figures = { ...runs[0], ...medianFigures(runs) };
    const exceeded = exceededLimits(figures, this.#limits);
    return {
      figures,
      ...hasFlyIoBenchmark(this.stage) &&
        { flyIoFigures: withStoreUse(figures, this.#measured[0].verdict) },
      exceeded,
      ...runs.length > 1 && { range: rangeOf(runs) },
      ...exceeded.length > 0 && { overLimit: this.#exampleOf(exceeded) },
    };
  }

  get #majority(): number {
    return Math.ceil(this.#maxRuns / 2);
  }

  #decisiveRun(): StoppedRun | undefined {
    const isClear = ({ miss: { figure, atLeast } }: StoppedRun): boolean =>
      figure === "msgsPerOp" || atLeast >= NEAR.max * this.#limits!.max!;
    return this.#stopped.find(isClear) ?? this.#stopped.at(this.#majority - 1);
  }

  /** Returns the shortest run that shows why some figures are too high. */
  #exampleOf(exceeded: readonly (keyof Figures)[]): FailingRun {
    const lowestBy = (key: (run: MeasuredRun) => number): MeasuredRun =>
      this.#measured.reduce((a, b) => key(b) < key(a) ? b : a);
    // A high maximum can be a single event, but the other misses show throughout.
    if (exceeded.some((name) => name !== "max")) {
      const worst = lowestBy(({ figures }) => -figures[exceeded.at(-1)!]);
      return shortened(worst, SAMPLE_SECONDS);
    }
    const { max = 0 } = this.#limits ?? {};
    const secondsOf = ({ run, verdict, figures }: MeasuredRun): number =>
      figures.max < max
        ? Infinity
        : (verdict.firstExcessAt ?? 1000 * run.timeLimitSeconds) / 1000;
    const earliest = lowestBy(secondsOf);
    return shortened(earliest, secondsOf(earliest));
  }

  #newJobs(count: number): SeedJob[] {
    return Array.from(
      { length: count },
      () => this.#jobFor(`benchmark-${++this.#lastNumber}`),
    );
  }

  #jobFor(seed: string): SeedJob {
    const { program, isExecutable, stopsEarly } = this.options;
    const run = runWith(benchmarkFlags(this.stage), program, seed);
    const limits = this.#limits;
    if (!stopsEarly || limits === undefined) return { run, want: "figures" };
    // TypeScript finishes a smaller run in a moment, which gives exact figures.
    const minMessages = isExecutable || program.endsWith(".wasm")
      ? 0
      : MIN_MESSAGE_LIMIT;
    const { msgsPerOp, max = Infinity } = limits;
    const isFirstLook = this.#measured.length === 0;
    return {
      run,
      want: "figures",
      limits: {
        minMessages,
        // The watcher's own bound on the number of requests leaves a margin.
        ...isFirstLook && { msgsPerOp, max: limits.max && NEAR.max * max },
        ...limits.max &&
          { excess: { max, stopsBefore: isFirstLook ? EARLY_EXCESS : 0 } },
      },
    };
  }
}

/** Returns a run whose requests end soon after some time. */
const shortened = (
  { run, verdict }: FailingRun,
  seconds: number,
): FailingRun => ({
  run: {
    ...run,
    timeLimitSeconds: Math.min(run.timeLimitSeconds, Math.ceil(seconds)),
  },
  verdict,
});
