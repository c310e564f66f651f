/**
 * Decides when a worker has spent too much CPU time on one run.
 *
 * @module
 */
import { convergenceSeconds } from "@glomers/cluster/options";
import {
  isMessageStorm,
  type SeedProgress,
} from "../watchers/seed_progress.ts";
import { messageLimit } from "../watchers/message_limit.ts";
import { type SeedJob } from "../verdict.ts";
import { type SeedPoolOptions } from "./options.ts";

/** The share of the limit that passes between two restarts, which read `/proc`. */
const PRECISION = 1 / 20;
/** The time that the host of a process gets to name a stuck node, in seconds. */
const HOST_MARGIN = 2;

const START: SeedProgress = {
  time: 0,
  messages: 0,
  ofClients: 0,
  isOver: false,
};

/**
 * Checks whether a run has advanced between two reports. A storm does not count
 * if it would exceed the run's limit of messages at its current rate.
 */
function hasAdvanced(
  run: SeedJob["run"],
  before: SeedProgress,
  after: SeedProgress,
): boolean {
  if (after.isOver) return true;
  const seconds = (after.time - before.time) / 1000;
  if (isMessageStorm(after, 0)) {
    const rate = (after.messages - before.messages) / seconds;
    return rate * (run.timeLimitSeconds + convergenceSeconds(run)) <
      messageLimit(run);
  }
  // All processes start and answer `init` at the same virtual instant.
  return seconds > 0 || run.isExecutable === true;
}

/** The CPU time limit of one run, which follows the run's progress reports. */
export class RunDeadline {
  /** The latest report. */
  reach: SeedProgress | undefined;
  /** The report and the real time with which the limit began. */
  #start = { reach: START, at: performance.now() };
  #reportedAt = this.#start.at;
  #cancel: (() => void) | undefined;

  /** @param setLimit begins a limit, and returns a function that cancels it */
  constructor(
    private readonly run: SeedJob["run"],
    private readonly options: SeedPoolOptions,
    private readonly setLimit: (seconds: number) => () => void,
  ) {
    this.#restart();
  }

  report(reach: SeedProgress): void {
    const { timeout, limitsOnlyStandstill } = this.options;
    const at = this.#reportedAt = performance.now();
    this.reach = reach;
    const isDue = at - this.#start.at >= PRECISION * timeout * 1000;
    if (!limitsOnlyStandstill || !isDue) return;
    if (!hasAdvanced(this.run, this.#start.reach, reach)) return;
    this.#start = { reach, at };
    this.#restart();
  }

  /** The fraction of the real time under the limit in which the run stood still. */
  get silence(): number {
    const isStorm = isMessageStorm(this.reach, 0);
    if (this.options.limitsOnlyStandstill && !isStorm) return 1;
    const now = performance.now();
    return (now - this.#reportedAt) / (now - this.#start.at);
  }

  #restart(): void {
    const { timeout, limitsOnlyStandstill, inspect } = this.options;
    const margin = limitsOnlyStandstill && this.run.isExecutable
      ? HOST_MARGIN
      : 0;
    this.#cancel?.();
    if (!inspect) this.#cancel = this.setLimit(timeout + margin);
  }

  cancel(): void {
    this.#cancel?.();
  }
}
