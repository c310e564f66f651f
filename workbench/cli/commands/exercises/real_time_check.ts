/**
 * Checks a stage on real processes in real time, for programs and machines that
 * the simulator does not support.
 *
 * @module
 */
import { type Figures, type Stage } from "../../../../exercises/exercise.ts";
import { say } from "../../../cluster/terminal.ts";
import { exceededLimits } from "../../../exercises/stage_figures.ts";
import { testCommandFor } from "../../../run/run_flags.ts";
import { type TestResult } from "../../../store/test_result.ts";
import { checkExecutable } from "../simulate/check_executable.ts";
import { parseTestOptions, runWithProgress } from "../test.ts";
import { type CheckSettings, printFailedRun } from "./failed_run.ts";
import { formatFigures } from "./stage_text.ts";

/**
 * Runs a stage once, and its benchmark once if the stage has limits. Returns
 * whether the stage passed.
 */
export async function checkInRealTime(
  stage: Stage,
  program: string,
  settings: CheckSettings,
): Promise<boolean> {
  checkExecutable(program);
  const { flags, limits } = stage.benchmark;
  const result = await runOnce(stage.flags, program, settings);
  if (result.valid !== true || limits === undefined) {
    return result.valid === true;
  }
  const measured = flags === stage.flags
    ? result
    : await runOnce(flags, program, settings);
  if (measured.valid !== true) return false;
  const figures = figuresOf(measured);
  const exceeded = exceededLimits(figures, limits);
  say(`\n${formatFigures(stage, figures, exceeded)}`);
  return exceeded.length === 0;
}

/** Runs a test, and prints its cause of failure if it is not valid. */
async function runOnce(
  flags: string,
  program: string,
  settings: CheckSettings,
): Promise<TestResult> {
  const options = parseTestOptions([...flags.split(" "), "--bin", program]);
  say(`Running in real time for about ${options.timeLimit} s with ${flags}`);
  const result = await runWithProgress(options, settings.signal);
  settings.signal.throwIfAborted();
  if (result.valid === true) say("The run was valid.");
  else await printFailedRun(result, testCommandFor(options), settings);
  return result;
}

function figuresOf({ net, latencies, workload }: TestResult): Figures {
  const quantiles = workload.stableLatencies ?? latencies;
  return {
    msgsPerOp: net.servers.msgsPerOp ?? 0,
    median: quantiles["0.5"] ?? Infinity,
    max: quantiles["1"] ?? Infinity,
  };
}
