/**
 * Distributes jobs among web workers, with one worker per core.
 *
 * @module
 */
import { type JobResult, type WorkerJob } from "../../run/protocol.ts";
import { JobCancelled, Runner, type WorkerOptions } from "../worker.ts";

interface QueuedJob {
  readonly job: WorkerJob;
  readonly signal?: AbortSignal;
  readonly progressed?: WorkerOptions["progressed"];
  readonly resolve: (outcome: JobResult) => void;
  readonly reject: (error: unknown) => void;
}

export class RunnerQueue {
  readonly size = navigator.hardwareConcurrency;
  readonly #runners = Array.from({ length: this.size }, () => new Runner());
  readonly #idle = [...this.#runners];
  readonly #queue: QueuedJob[] = [];
  #isClosed = false;

  /** @param timeout the inactivity timeout of a job, in ms */
  constructor(private readonly timeout?: number) {}

  /** Starts the workers before the first job arrives. */
  warm(): void {
    for (const runner of this.#runners) runner.warm();
  }

  /**
   * Runs a job when a worker is free.
   *
   * @param signal cancels the job unless it has already started
   * @throws {JobFailed} if the job fails or times out
   * @throws {JobCancelled} if the job is canceled
   */
  run(
    job: WorkerJob,
    signal?: AbortSignal,
    progressed?: WorkerOptions["progressed"],
  ): Promise<JobResult> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ job, signal, progressed, resolve, reject });
      this.#next();
    });
  }

  /** Cancels all running and queued jobs. Idle workers stay alive. */
  cancel(): void {
    for (const { reject } of this.#queue.splice(0)) {
      reject(new JobCancelled("cancelled"));
    }
    for (const runner of this.#runners) runner.cancel();
  }

  /** Cancels all current and future jobs and terminates the workers. */
  close(): void {
    this.#isClosed = true;
    this.cancel();
    for (const runner of this.#runners) runner.close();
  }

  #next(): void {
    while (this.#queue.length > 0) {
      const { job, signal, progressed, resolve, reject } = this.#queue[0];
      if (this.#isClosed || signal?.aborted) {
        reject(new JobCancelled("cancelled"));
      } else {
        const runner = this.#idle.pop();
        if (runner === undefined) return;
        runner.run(job, { timeout: this.timeout, progressed })
          .then(resolve, reject)
          .finally(() => {
            this.#idle.push(runner);
            this.#next();
          });
      }
      this.#queue.shift();
    }
  }
}
