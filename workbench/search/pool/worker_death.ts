/**
 * Judges a run whose worker ended without sending a verdict.
 *
 * @module
 */
import { reported, textDraft } from "@glomers/checkers/findings";
import { LOG_LIMIT } from "@glomers/cluster/simulation";
import {
  explainTimeout,
  isMessageStorm,
  type SeedProgress,
  wasMakingProgress,
} from "../watchers/seed_progress.ts";
import { type SeedJob, type WorkerAnswer } from "../verdict.ts";
import { type SeedPoolOptions } from "./options.ts";
import { MAX_HEAP } from "./worker_flags.ts";

type TimeLimit = Pick<SeedPoolOptions, "timeout" | "limitsOnlyStandstill">;

/** Returns the sentence that says which time limit a run has reached. */
export const describeTimeLimit = (
  { timeout, limitsOnlyStandstill }: TimeLimit,
): string =>
  limitsOnlyStandstill
    ? `The run made almost no progress in ${timeout} s of CPU time.`
    : `The run did not end within ${timeout} s.`;

/** The circumstances in which a worker ended. */
export interface WorkerDeath extends TimeLimit {
  readonly status: Deno.CommandStatus;
  /** The end of the worker's stderr. */
  readonly tail: string;
  /** Whether the worker had started, and so may have run the program. */
  readonly wasReady: boolean;
  readonly isOutOfMemory: boolean;
  /** Whether the worker was killed because it exceeded the log limit. */
  readonly hasFlooded: boolean;
  readonly hasTimedOut: boolean;
  /** The worker's last progress report. */
  readonly reach: SeedProgress | undefined;
  /** The fraction of the run's real time that followed that report. */
  readonly silence: number;
}

/** Returns an invalid verdict, unless the simulator may be the cause. */
export function verdictOfDeath(
  job: SeedJob,
  death: WorkerDeath,
): WorkerAnswer {
  const { hasFlooded, hasTimedOut, reach, silence } = death;
  const cause = describeCause(death, job.run.program.endsWith(".wasm"));
  if (!death.wasReady) return { internalError: cause };
  // The tracer and the WASI host are slower than a real machine, and a traced
  // program runs outside the worker, so it cannot crash the worker.
  const { isExecutable, program } = job.run;
  const isSlowHost = isExecutable || program.endsWith(".wasm");
  const isLimit = hasTimedOut
    ? isSlowHost && !isMessageStorm(reach, silence)
    : isExecutable;
  if (isLimit && !hasFlooded) {
    return {
      unusable: `Seed ${job.run.seed} could not be simulated. ${cause}`,
      isUnsupported: true,
    };
  }
  const type = hasTimedOut ? "timeout" : "crash";
  return {
    valid: false,
    kinds: [type],
    ...reported([textDraft(type, cause)]),
    wasTooLong: hasTimedOut && wasMakingProgress(reach, silence),
    hasStalled: hasTimedOut && !wasMakingProgress(reach, silence) &&
      !isMessageStorm(reach, silence),
    isAborted: true,
    operations: 0,
    messages: 0,
    mainOperations: 0,
    faults: 0,
  };
}

function describeCause(death: WorkerDeath, isModule: boolean): string {
  const { status: { code, signal }, tail, reach, silence } = death;
  if (death.hasFlooded) {
    return `The program's console output exceeded the log limit. ${LOG_LIMIT}`;
  }
  if (death.isOutOfMemory) {
    return `The run ran out of memory: its limit is ${MAX_HEAP} MB for all ` +
      "nodes together. Look for a collection that grows without bound" +
      // A stage sets the length of its runs.
      (death.limitsOnlyStandstill ? "." : ", or use a shorter --time-limit.");
  }
  if (death.hasTimedOut) {
    return `${describeTimeLimit(death)} ${
      explainTimeout(reach, silence, isModule)
    }`;
  }
  return `The worker process exited unexpectedly (${
    signal ?? `exit code ${code}`
  })${tail ? `. Its last output was:\n${tail.trim()}` : "."}`;
}
