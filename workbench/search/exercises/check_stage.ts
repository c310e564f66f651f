/**
 * Checks a program against a stage of an exercise. The lab also imports this
 * module, so the module must work in a browser.
 *
 * @module
 */
import { type Figures, type Stage } from "@glomers/exercises";
import { type SimulatedRun, STAGE_OPTIONS } from "@glomers/cluster/options";
import { type SeedJob, type Verdict } from "../verdict.ts";
import {
  describeChance,
  flyIoFlags,
  flyIoRuns,
  isStricterThanFlyIo,
  passesFlyIo,
  withFlyIoLimits,
} from "./fly_io.ts";
import { benchmarkFlags, runWith, stageJob } from "./stage_jobs.ts";
import { type Seeds } from "../seeds.ts";
import { type FailingRun, withScript } from "../shrink/failing_run.ts";
import {
  type FoundFailure,
  type ReducedFailure,
  reduceFailure,
  type ReduceOptions,
} from "../reduce_failure.ts";
import { messageLimit, MIN_MESSAGE_LIMIT } from "../message_limit.ts";
import {
  closeCallNotes,
  exceededLimits,
  furtherRuns,
  medianFigures,
  NEAR,
  rangeOf,
  stageFigures,
} from "./stage_figures.ts";
import { type Level, type StageResult } from "./stage_result.ts";

/**
 * The number of processes that the search may start for an executable. Starting
 * an interpreter costs more than the rest of a run.
 */
const MAX_PROCESSES = 36;
/** The largest number of runs for an executable. */
const MAX_TRACED_SEEDS = 16;

/** The most runs of a benchmark that is near a limit. */
const MAX_BENCHMARKS = 9;
const MAX_TRACED_BENCHMARKS = 5;

/** The budget for a failure, in runs. It is small because a learner is waiting. */
export const STAGE_SHRINK_RUNS = 800;
/** The same budget for executables, which run much more slowly. */
export const TRACED_STAGE_SHRINK_RUNS = 70;
/** The number of those runs that each Python interpreter counts as. */
const INTERPRETER_COST = 2;
/** The number of requests in a run that those budgets assume. */
const USUAL_REQUESTS = 200;

/** The program to check, and how to run it. */
export interface StageCheckOptions
  extends Partial<Pick<SimulatedRun, "args" | "env">> {
  /** The path of the node program. */
  readonly program: string;
  /** Whether the program runs as a process. */
  readonly isExecutable?: boolean;
  readonly host?: SimulatedRun["host"];
  /**
   * Whether the program gets the fewer runs of an executable. This depends on
   * its language, so that the check is the same on every host.
   *
   * @default isExecutable
   */
  readonly hasFewerRuns?: boolean;
  readonly runner: Seeds;
  /**
   * The only level to check. By default, the status is that of the strict level,
   * and a program that fails it can still get credit for fly.io's test.
   */
  readonly level?: Level;
  /** Called whenever the result changes, including the final change. */
  readonly onProgress?: (result: StageResult) => void;
  readonly signal?: AbortSignal;
  /** Whether to skip the remaining seeds once a seed has failed. */
  readonly stopAtFirstFailure?: boolean;
  /** Whether a slow benchmark ends once it can no longer meet its limits. */
  readonly stopAtMissedLimit?: boolean;
  /** Shrinks and explains a failure. @default `reduceFailure` on the runner */
  readonly reduce?: (
    failure: FoundFailure,
    options: ReduceOptions,
  ) => Promise<ReducedFailure>;
}

/** Returns the number of seeds that the check of a stage runs. */
export function seedCount(
  { seeds, claims }: Stage,
  isExecutable = false,
): number {
  if (!isExecutable) return seeds;
  const { nodeIds } = runWith(claims, "-", "-");
  return Math.min(
    seeds,
    MAX_TRACED_SEEDS,
    Math.floor(MAX_PROCESSES / nodeIds.length),
  );
}

/**
 * Checks whether a run fails a stage. Under faults or load, some type of request
 * may never succeed. In the calm run, each must.
 */
export const failsStage = (
  { valid, isHistoryValid }: Verdict,
  number: number,
): boolean =>
  valid === false || valid === "unknown" && (number === 1 || !isHistoryValid);

/** Returns a finished run with the adversary's faults as a script. */
export const scripted = (
  { run, faultPlan }: SeedJob,
  verdict: Verdict,
): SimulatedRun =>
  faultPlan === undefined || verdict.adversary === undefined
    ? run
    : withScript({ run, verdict });

/**
 * Runs the seeds of a stage and shrinks the first failure. If every seed is
 * valid, measures the program and applies the stage's limits.
 *
 * @throws the signal's reason if the check is aborted, or the runner's error
 */
export function checkStage(
  stage: Stage,
  options: StageCheckOptions,
): Promise<StageResult> {
  return new StageChecker(stage, options).run();
}

const numbersFrom = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

/** One check of a program, from the first seed to the result. */
class StageChecker {
  readonly #isFlyIo: boolean;
  readonly #hasFewerRuns: boolean | undefined;
  readonly #jobs: readonly SeedJob[];
  readonly #measured = new Map<Figures, FailingRun>();
  #result: StageResult;

  constructor(
    private readonly stage: Stage,
    private readonly options: StageCheckOptions,
  ) {
    const { isExecutable, hasFewerRuns = isExecutable, level } = options;
    this.#hasFewerRuns = hasFewerRuns;
    this.#isFlyIo = level === "fly.io";
    this.#jobs = this.#seedJobs();
    this.#result = {
      status: "running",
      seeds: this.#jobs.map(({ run }) => ({
        seed: run.seed,
        status: "pending",
      })),
      exceeded: [],
    };
  }

  async run(): Promise<StageResult> {
    this.#update({});
    const hasPassed = await this.#passes();
    const { first } = this.#result;
    if (first?.verdict.valid === true) {
      const note =
        `Maelstrom would not accept the run with seed ${first.run.seed}, ` +
        "although our checkers found no violation in it.";
      this.#update({ notes: [note] });
    } else if (first !== undefined) await this.#shrink(first);
    if (first?.verdict.asMaelstrom && this.#isFlyIo) {
      this.#note(describeChance(first.run));
    }
    if (!hasPassed && this.options.level === undefined) await this.#tryFlyIo();
    this.#update({
      status: hasPassed ? "passed" : "failed",
      ...this.#isFlyIo && { passesOnFlyIo: hasPassed },
    });
    return this.#result;
  }

  /** Runs the seeds and the benchmark, and returns whether all of them pass. */
  async #passes(): Promise<boolean> {
    const benchmarks = this.#isFlyIo ? [] : this.#firstBenchmarkJobs();
    // A benchmark that follows the seeds directly leaves no worker idle. A
    // runner that cannot abandon it must know first that it is needed.
    const batches = this.options.runner.abandon
      ? [[...this.#jobs, ...benchmarks]]
      : [this.#jobs, benchmarks];
    for (const jobs of batches) if (!this.#hasFailed) await this.#perform(jobs);
    const { limits = {} } = this.stage.benchmark;
    const maxRuns = this.#hasFewerRuns ? MAX_TRACED_BENCHMARKS : MAX_BENCHMARKS;
    while (!this.#hasFailed && this.#measured.size > 0) {
      const count = furtherRuns([...this.#measured.keys()], limits, maxRuns);
      if (count === 0) return this.#meetsLimits();
      await this.#perform(this.#benchmarkJobs(count));
    }
    return !this.#hasFailed;
  }

  async #perform(jobs: readonly SeedJob[]): Promise<void> {
    const { runner, stopAtFirstFailure } = this.options;
    const isMeasured = !this.#isFlyIo || this.#hasFlyIoLimits();
    for await (const [job, verdict] of runner.all(jobs)) {
      const index = this.#jobs.indexOf(job);
      if (job.want === "figures" && !this.#hasFailed) {
        this.#judgeBenchmark(job, verdict);
      }
      if (index >= 0 && !verdict.miss) this.#judgeSeed(index, job, verdict);
      const hasMoreSeeds = index >= 0 && index < this.#jobs.length - 1;
      if (this.#hasFailed && (stopAtFirstFailure || !hasMoreSeeds)) {
        return runner.abandon?.();
      }
      if (isMeasured && !hasMoreSeeds) this.#update({ status: "measuring" });
    }
  }

  get #hasFailed(): boolean {
    const { first, exceeded } = this.#result;
    return first !== undefined || exceeded.length > 0;
  }

  #hasFlyIoLimits(): boolean {
    return withFlyIoLimits(this.stage).benchmark.limits !== undefined;
  }

  #seedJobs(): SeedJob[] {
    const { stage, options: { program, host } } = this;
    if (this.#isFlyIo) {
      // If fly.io sets limits, the benchmark is its command.
      if (this.#hasFlyIoLimits()) return this.#firstBenchmarkJobs();
      return flyIoRuns(stage, program, this.#hasFewerRuns).map((run) =>
        this.#jobFor(run)
      );
    }
    // The benchmark does without these switches, because they add latency.
    const switchAtLocks = host === "python";
    return numbersFrom(1, seedCount(stage, this.#hasFewerRuns)).map(
      (number) => {
        const job = stageJob(stage, program, number);
        return { ...job, ...this.#jobFor({ ...job.run, switchAtLocks }) };
      },
    );
  }

  #judgeSeed(index: number, job: SeedJob, verdict: Verdict): void {
    const run = scripted(job, verdict);
    const isValid = this.#isFlyIo
      ? passesFlyIo(this.stage, run, verdict)
      : !failsStage(verdict, index + 1);
    const isFirstFailure = !isValid && this.#result.first === undefined;
    this.#update({
      seeds: this.#result.seeds.with(index, {
        seed: run.seed,
        status: isValid ? "passed" : "failed",
      }),
      ...isFirstFailure && { first: { run, verdict } },
      // In the calm run, no fault can account for a second reply.
      ...index === 0 && isValid && { notes: verdict.replyNotes },
    });
  }

  #firstBenchmarkJobs(): SeedJob[] {
    const { seeds, limits } = this.stage.benchmark;
    const { program, isExecutable, stopAtMissedLimit } = this.options;
    const jobs = this.#benchmarkJobs(this.#hasFewerRuns ? 1 : seeds);
    if (!stopAtMissedLimit || limits === undefined) return jobs;
    // TypeScript finishes a smaller run in a moment, which gives exact figures.
    const minMessages = isExecutable || program.endsWith(".wasm")
      ? 0
      : MIN_MESSAGE_LIMIT;
    // Only a clear miss may end the check. The watcher's own bound on the number
    // of requests already leaves that margin for the messages.
    const max = limits.max && limits.max * NEAR.max;
    return jobs.map((job) => ({
      ...job,
      limits: { ...limits, max, minMessages },
    }));
  }

  /** Returns the next runs of the benchmark. */
  #benchmarkJobs(count: number): SeedJob[] {
    const flags = benchmarkFlags(this.stage);
    return numbersFrom(this.#measured.size + 1, count).map((number) => ({
      ...this.#jobFor(
        runWith(flags, this.options.program, `benchmark-${number}`),
      ),
      want: "figures",
    }));
  }

  #judgeBenchmark({ run }: SeedJob, verdict: Verdict): void {
    const { miss, figures } = verdict;
    if (miss !== undefined) {
      const timeLimitSeconds = Math.min(
        run.timeLimitSeconds,
        Math.ceil(miss.time / 1000),
      );
      const overLimit = { run: { ...run, timeLimitSeconds }, verdict };
      this.#update({ miss, exceeded: [miss.figure], overLimit });
    } else if ((verdict.asMaelstrom ?? verdict).valid !== true) {
      this.#update({ first: { run, verdict } });
    } else if (figures === undefined) {
      throw new Error(`the run with seed ${run.seed} returned no figures`);
    } else this.#measured.set(stageFigures(figures), { run, verdict });
  }

  #meetsLimits(): boolean {
    const { limits } = this.stage.benchmark;
    const runs = [...this.#measured.keys()];
    const figures = medianFigures(runs);
    const range = rangeOf(runs);
    const exceeded = exceededLimits(figures, limits);
    const name = exceeded.at(-1);
    const worst = name && runs.find((run) => run[name] === range.high[name]);
    this.#update({
      figures,
      exceeded,
      ...runs.length > 1 && { range },
      ...worst && { overLimit: this.#measured.get(worst) },
    });
    for (const note of closeCallNotes(runs, limits)) this.#note(note);
    return exceeded.length === 0;
  }

  async #shrink(first: FailingRun): Promise<void> {
    this.#update({ status: "shrinking", smallest: first });
    const { runner, signal, reduce } = this.options;
    const budget = first.run.isExecutable
      ? TRACED_STAGE_SHRINK_RUNS
      : STAGE_SHRINK_RUNS;
    // A run of fly.io's test can be a hundred times as large as a stage's run.
    const cost = this.#isFlyIo
      ? Math.max(1, first.verdict.mainOperations / USUAL_REQUESTS)
      : 1;
    const options: ReduceOptions = {
      runs: Math.ceil(budget / cost),
      nodeCost: first.run.program.endsWith(".py") ? INTERPRETER_COST : 0,
      signal,
      onSmaller: (smallest) => this.#update({ smallest }),
    };
    const { run, verdict, explanation, stoppedBy } =
      await (reduce?.(first, options) ?? reduceFailure(first, runner, options));
    this.#update({
      smallest: run === first.run ? first : { run, verdict },
      explanation,
      stoppedBy,
    });
  }

  /** Runs fly.io's test if the failure may be due to the stage's strictness. */
  async #tryFlyIo(): Promise<void> {
    const { stage, options } = this;
    const { first } = this.#result;
    if (flyIoFlags(stage) === undefined) return;
    if (first?.verdict.isAborted) {
      const note =
        "fly.io's test was not tried, because this run had to be stopped.";
      return this.#note(note);
    }
    const isStricter = first === undefined
      ? !this.#hasFlyIoLimits()
      : await isStricterThanFlyIo(stage, first.run, options.runner);
    if (!isStricter) return this.#update({ passesOnFlyIo: false });
    this.#update({ status: "comparing" });
    const test = new StageChecker(stage, {
      ...options,
      level: "fly.io",
      stopAtFirstFailure: true,
      onProgress: undefined,
    });
    this.#update({ passesOnFlyIo: await test.#passes() });
    if (test.#result.first === undefined) return;
    const { run, verdict: failure } = test.#result.first;
    // A run without Maelstrom's verdict has reached a limit of the simulator.
    const note = failure.asMaelstrom === undefined
      ? `fly.io's test could not finish. ${failure.explanation[0]}`
      : `The node also fails fly.io's test${
        failure.kinds.length > 0 ? ` (${failure.kinds.join(", ")})` : ""
      }. ${describeChance(run)}`;
    this.#note(note);
  }

  #jobFor(given: SimulatedRun): SeedJob {
    const run = this.#isFlyIo
      ? { ...given, asMaelstrom: true }
      : { ...given, ...STAGE_OPTIONS };
    const { isExecutable, host, args = run.args, env } = this.options;
    return {
      run: {
        ...run,
        args,
        env,
        ...isExecutable && { isExecutable },
        ...host && { host },
      },
      maxMessages: messageLimit(run),
    };
  }

  #note(note: string): void {
    this.#update({ notes: [...this.#result.notes ?? [], note] });
  }

  #update(change: Partial<StageResult>): void {
    this.options.signal?.throwIfAborted();
    this.#result = { ...this.#result, ...change };
    this.options.onProgress?.(this.#result);
  }
}
