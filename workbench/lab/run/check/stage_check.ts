/**
 * Checks a learner's program against a stage in the page, and replays the run
 * that the learner sees.
 *
 * @module
 */
import { type Stage } from "@glomers/exercises";
import { type SimulatedRun } from "@glomers/cluster/options";
import {
  checkStage,
  scripted,
  stageJob,
  type StageResult,
} from "@glomers/search/exercises";
import { type Explanation } from "@glomers/analysis/explanation";
import { inOrder, type SeedJob, type Seeds } from "@glomers/search";
import { messageLimit } from "@glomers/search/message-limit";
import {
  type ErrorReport,
  internalErrorReport,
  JobFailed,
  type JobResult,
  type ProgramSource,
  type WorkerJob,
  workerJob,
} from "../protocol.ts";
import { errorMarker, type LineMarker, markerOf } from "./line_marker.ts";

/** The workers that perform a check's jobs. */
export interface Workers {
  /** The number of jobs that run in parallel. */
  readonly size: number;
  /** Runs a job. `signal` cancels the job unless it has already started. */
  run(job: WorkerJob, signal?: AbortSignal): Promise<JobResult>;
  /** Cancels all running and queued jobs. */
  cancel(): void;
}

/** The run that the result and the console display. */
export interface ShownRun {
  /** The reason why this run is displayed. */
  readonly role:
    | "first"
    | "smallest"
    | "smaller"
    | "chosen"
    | "sample"
    | "fixed";
  /** The stage's seed from which the run derives. */
  readonly seed: string;
  readonly run: SimulatedRun;
  readonly outcome: JobResult;
  /** The explanation, if this run is the result of shrinking. */
  readonly explanation?: Explanation;
}

/** The state of the latest check. */
export interface CheckState {
  readonly status: "idle" | "checking" | "stopped" | "passed" | "failed";
  /** The program that was checked. */
  readonly source?: ProgramSource;
  readonly result?: StageResult;
  /** The reason why the program could not be loaded or run to its end. */
  readonly error?: ErrorReport;
  readonly shown?: ShownRun;
  /** The line to mark. It applies only while the editor contains `source`. */
  readonly marker?: LineMarker;
}

/**
 * The number of messages above which a failing run ends the check, because the
 * remaining seeds and shrinking would take minutes.
 */
const LARGE_FAILURE = 50_000;
/** The number of jobs per worker that are queued ahead of their results. */
const LOOKAHEAD = 4;

const failureOf = (error: unknown): ErrorReport =>
  error instanceof JobFailed ? error.failure : internalErrorReport(error);

export class StageCheck {
  readonly #watchers = new Set<() => void>();
  #checking = new AbortController();
  #replaying = new AbortController();
  /** Whether the learner has chosen a seed since the check began. */
  #hasChosen = false;
  /** The first seed that failed in an earlier check. */
  #failedBefore: string | undefined;

  constructor(
    private readonly stage: Stage,
    private readonly workers: Workers,
    public state: CheckState = { status: "idle" },
  ) {}

  /** Subscribes to changes and returns a function that unsubscribes. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  /** Checks a program, replacing any check in progress. */
  async check(source: ProgramSource): Promise<void> {
    this.stop();
    this.#checking = new AbortController();
    const { signal } = this.#checking;
    this.#hasChosen = false;
    this.#failedBefore =
      this.state.result?.seeds.find(({ status }) => status === "failed")
        ?.seed ??
        this.#failedBefore;
    this.state = { status: "checking", source };
    this.#update({});
    let result: StageResult | undefined;
    try {
      result = await checkStage(this.stage, {
        program: source.main,
        runner: this.#seeds(source),
        signal,
        onProgress: (progress) => signal.aborted || this.#progress(progress),
      });
    } catch (error) {
      if (signal.aborted) return;
      this.#cancel();
      result = this.state.result;
      // A failing run that is already known is more useful than this error.
      if (result?.first === undefined) return this.#fail(error);
      return await this.#finish(result);
    }
    if (!signal.aborted) await this.#finish(result);
  }

  /** Stops the check and keeps its results so far. */
  stop(): void {
    this.#cancel();
    if (this.state.status === "checking") this.#update({ status: "stopped" });
  }

  /** Displays a seed's run. The first failing seed shows its smallest run. */
  async show(seed: string): Promise<void> {
    const { result, status, shown } = this.state;
    const showsSmallest = status !== "checking" &&
      seed === result?.first?.run.seed && shown?.role !== "smallest" &&
      shown?.role !== "smaller";
    this.#hasChosen = true;
    if (showsSmallest) await this.#replayFailure(result);
    else await this.#replay("chosen", seed);
  }

  #cancel(): void {
    this.#checking.abort();
    this.#replaying.abort();
    this.workers.cancel();
  }

  #progress(result: StageResult): void {
    const { first } = result;
    const isNew = first !== undefined && !this.state.result?.first;
    const beginsComparing = result.status === "comparing" &&
      this.state.result?.status !== "comparing";
    this.#update({ result });
    // The learner can study the failure while fly.io's test runs.
    if (beginsComparing && !this.#hasChosen) this.#replayFailure(result);
    if (!isNew) return;
    if (first.verdict.messages > LARGE_FAILURE) {
      this.#cancel();
      this.#finish(result);
    } else if (!this.#hasChosen) {
      this.#replay("first", first.run.seed, first.run);
    }
  }

  async #finish(result: StageResult): Promise<void> {
    const status = result.status === "passed" ? "passed" : "failed";
    this.#update({ status, result });
    const isExplained = this.state.shown?.explanation !== undefined;
    if (this.#hasChosen || isExplained) return;
    if (result.first !== undefined) await this.#replayFailure(result);
    else if (this.#failedBefore) {
      await this.#replay("fixed", this.#failedBefore);
    } else await this.#replay("sample", result.seeds[0].seed);
  }

  #fail(error: unknown): void {
    const failure = failureOf(error);
    const { status, source } = this.state;
    const outcome = failure.isInternal ? "stopped" : "failed";
    this.#update({
      status: status === "checking" ? outcome : status,
      error: failure,
      shown: undefined,
      marker: source && errorMarker(failure, source.main),
    });
  }

  async #replayFailure(
    { first, smallest, explanation, stoppedBy }: StageResult,
  ): Promise<void> {
    if (first === undefined) return;
    const isShrunk = smallest !== undefined && smallest !== first;
    const role = !isShrunk ? "first" : stoppedBy ? "smaller" : "smallest";
    await this.#replay(
      role,
      first.run.seed,
      (smallest ?? first).run,
      explanation,
    );
  }

  /** Runs a seed again to record everything that the screen displays. */
  async #replay(
    role: ShownRun["role"],
    seed: string,
    derived?: SimulatedRun,
    explanation?: Explanation,
  ): Promise<void> {
    const { source } = this.state;
    if (source === undefined) return;
    const job: SeedJob = derived
      ? { run: derived }
      : stageJob(this.stage, source.main, Number(seed));
    this.#replaying.abort();
    this.#replaying = new AbortController();
    const { signal } = this.#replaying;
    try {
      const outcome = await this.workers.run({
        ...job,
        source,
        wantsDocument: true,
        wantsOrigins: true,
        want: explanation && "events",
        localsAt: explanation?.timeline.flatMap((
          { at, sentAt = at },
        ) => [at, sentAt]),
        maxMessages: messageLimit(job.run),
      }, signal);
      if (signal.aborted) return;
      const run = scripted(job, outcome.verdict);
      this.#update({
        shown: { role, seed, run, outcome, explanation },
        marker: markerOf(outcome, source.main),
        error: undefined,
      });
    } catch (error) {
      if (!signal.aborted) this.#fail(error);
    }
  }

  #seeds(source: ProgramSource): Seeds {
    const { workers } = this;
    return {
      async *all<J extends SeedJob>(jobs: Iterable<J>) {
        // The shrinker stops reading at the first failure, which makes the
        // jobs that are still queued unnecessary.
        const reading = new AbortController();
        const verdictOf = async (seedJob: J) => {
          const job: WorkerJob = {
            ...workerJob(seedJob, source),
            maxMessages: messageLimit(seedJob.run),
          };
          return (await workers.run(job, reading.signal)).verdict;
        };
        try {
          yield* inOrder(jobs, verdictOf, LOOKAHEAD * workers.size);
        } finally {
          reading.abort();
        }
      },
    };
  }

  #update(changes: Partial<CheckState>): void {
    this.state = { ...this.state, ...changes };
    for (const listener of this.#watchers) listener();
  }
}
