/**
 * Checks a node for races between its threads, with a burst of overlapping
 * requests to the program that `buildForRaces` builds.
 *
 * @module
 */
import { type Validity } from "@glomers/checkers/history";
import { type Stage } from "@glomers/exercises";
import { UnsupportedError } from "@glomers/cluster/errors";
import { burstFlags } from "@glomers/search/exercises";
import { inform } from "@glomers/terminal";
import { type Language } from "../../project/languages.ts";
import { burstInRealTime } from "./real_time_check.ts";
import {
  hostOf,
  type PooledSettings,
  simulateBurst,
} from "./simulated_check.ts";
import { wrap } from "./stage_text.ts";

const HINT = "In this run, many handlers overlapped, and threads paused " +
  "briefly at locks, atomic variables and channels. Another handler can " +
  "change the state between any two of those operations. Make a read and the " +
  "write that depends on it a single step, and likewise a whole transaction.";

/** Says which races were sought in a language that has no burst. */
export function describeRacesWithoutBurst(
  { id }: Language,
  program: string,
  isRealTime: boolean,
  hasTracedPython: boolean = false,
): string | undefined {
  // A TypeScript node has only one thread.
  if (id === "typescript") return undefined;
  if (isRealTime) return "No check for races between threads ran.";
  if (hasTracedPython) {
    return "Races between threads were not checked in the runs that needed " +
      "the tracer, which switches threads only at system calls.";
  }
  return hostOf(program, true) === "python"
    ? "If your node has threads, the runs switched between them at locks " +
      "and queues. Races on variables without a lock were not checked."
    : "No check for races between threads ran. If your node has threads, " +
      "the runs switched between them only at system calls.";
}

function describePass(isSimulated: boolean, hasDetector?: boolean): string {
  const run = isSimulated ? "simulated run" : "run in real time";
  return `No race was found in one ${run} without faults, in which threads ` +
    "paused at locks, atomic variables and channels." +
    (hasDetector ? " Go's race detector was on." : "");
}

/**
 * Runs the burst, in the simulator if possible, and prints the result.
 *
 * @returns whether the node passed, or "unknown" if the run decided nothing
 */
export async function checkRaces(
  stage: Stage,
  program: string,
  options: PooledSettings & { readonly realTime: boolean },
  hasDetector?: boolean,
): Promise<Validity> {
  inform("\nChecking for races between threads");
  const flags = burstFlags(stage);
  // Only a check builds this program.
  const settings = { ...options, rebuild: `check stage ${stage.id} again` };
  let passed: Validity | undefined;
  try {
    if (!options.realTime) {
      passed = await simulateBurst(flags, program, settings);
    }
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
    if (program.endsWith(".wasm")) {
      inform(error.message);
      return "unknown";
    }
  }
  const isSimulated = passed !== undefined;
  passed ??= await burstInRealTime(flags, program, settings);
  if (passed === "unknown") inform("The run was inconclusive. Try again.");
  else if (passed) inform(wrap(describePass(isSimulated, hasDetector)));
  else inform(`\n${wrap(HINT)}`);
  return passed;
}
