/**
 * A pool of web workers that run simulations with different seeds in parallel,
 * with one worker per core.
 *
 * @module
 */
import { inOrder } from "../../../workbench/search/seeds.ts";
import {
  abortedVerdict,
  type SeedJob,
  type Verdict,
} from "../../../workbench/search/verdict.ts";
import { type SeedRunnerPool } from "../../run/failure_search.ts";
import { type Outcome, type ProgramSource } from "../../run/protocol.ts";
import { JobCancelled, JobFailed, Runner } from "../worker.ts";

/**
 * The outcome of the run for one seed. A run that did not finish has no
 * measurements.
 */
export type SeedOutcome =
  & Pick<Outcome, "verdict">
  & Partial<Pick<Outcome, "measured">>;

/**
 * The inactivity timeout of a run, in ms. It is longer than the timeout for a
 * run outside the pool, because the pool's workers compete for the CPU.
 */
const TIMEOUT = 10_000;

interface QueuedJob {
  readonly job: SeedJob;
  readonly source: ProgramSource;
  readonly resolve: (outcome: SeedOutcome) => void;
  readonly reject: (error: Error) => void;
}

export class WorkerPool implements SeedRunnerPool {
  readonly size = navigator.hardwareConcurrency;
  readonly #idle: Runner[] = [];
  readonly #runners: Runner[] = [];
  readonly #queue: QueuedJob[] = [];
  #isClosed = false;

  /** @param source the program that jobs run by default */
  constructor(private readonly source: ProgramSource) {}

  /**
   * Runs one seed when a worker is free. A run that times out counts as a failure.
   *
   * @throws {JobFailed} if the program cannot run with any seed
   * @throws {JobCancelled} if the pool was closed
   */
  async run(job: SeedJob): Promise<Verdict> {
    return (await this.measure(job)).verdict;
  }

  /** Runs one seed like {@linkcode run} and also returns its measurements. */
  measure(job: SeedJob, source = this.source): Promise<SeedOutcome> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ job, source, resolve, reject });
      this.#next();
    });
  }

  all<J extends SeedJob>(
    jobs: Iterable<J>,
  ): AsyncGenerator<[job: J, verdict: Verdict]> {
    return inOrder(jobs, (job) => this.run(job), 4 * this.size);
  }

  /** Cancels all running and queued jobs. */
  close(): void {
    this.#isClosed = true;
    for (const runner of this.#runners) runner.close();
    for (const { reject } of this.#queue.splice(0)) {
      reject(new JobCancelled("cancelled"));
    }
  }

  #next(): void {
    while (this.#queue.length > 0 && !this.#isClosed) {
      let runner = this.#idle.pop();
      if (runner === undefined) {
        if (this.#runners.length >= this.size) return;
        runner = new Runner();
        this.#runners.push(runner);
      }
      const waiting = this.#queue.shift();
      if (waiting !== undefined) this.#perform(runner, waiting);
    }
  }

  async #perform(
    runner: Runner,
    { job: { run, want }, source, resolve, reject }: QueuedJob,
  ): Promise<void> {
    try {
      resolve(
        await runner.run({ run, want, source }, {
          timeout: TIMEOUT,
        }),
      );
    } catch (error) {
      if (error instanceof JobFailed && error.isSeedSpecific) {
        resolve({ verdict: abortedVerdict(error.message) });
      } else reject(error instanceof Error ? error : new Error(`${error}`));
    }
    this.#idle.push(runner);
    this.#next();
  }
}
