/**
 * Checks a stage on real processes in real time, for `--real-time` and for the
 * races of a node that cannot be traced.
 *
 * @module
 */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { type Validity } from "@glomers/checkers/history";
import { type Stage } from "@glomers/exercises";
import { formatFaultScript } from "@glomers/cluster/faults";
import { inform } from "@glomers/terminal";
import {
  exceededLimits,
  extremeFlags,
  flyIoFlags,
  type Level,
  stageFigures,
  withFlyIoLimits,
  withWorstCase,
} from "@glomers/search/exercises";
import { testCommandFor } from "@glomers/cluster/options";
import { basicFigures, type TestResult } from "@glomers/cluster";
import { checkExecutable } from "../simulate/check_executable.ts";
import {
  parseTestOptions,
  runWithProgress,
  type TestOptions,
} from "../test.ts";
import { type CheckSettings, printFailedRun } from "./failed_run.ts";
import { explainMissedLimits } from "./missed_limits.ts";
import { formatFigures } from "./stage_text.ts";

interface RepeatableResult extends TestResult {
  /** The command that repeats the run. */
  readonly replay: string;
}

const MAY_NOT_REPEAT =
  "This failure was found in real time, so it may not repeat.";

const testOf = (
  flags: string,
  program: string,
  { invocation }: CheckSettings,
): TestOptions => ({
  ...parseTestOptions([...flags.split(" "), "--bin", program]),
  ...invocation,
});

/**
 * Runs the extremes of a stage's claims, and its benchmark if the stage has
 * limits. Returns the level that passed, if any.
 */
export async function checkInRealTime(
  stage: Stage,
  program: string,
  settings: CheckSettings,
): Promise<Level | undefined> {
  checkExecutable(program);
  const tryFlyIo = () => runFlyIoTest(stage, program, settings);
  if (settings.flyIoOnly) return await tryFlyIo();
  const { flags, limits } = stage.benchmark;
  for (const [index, extreme] of extremeFlags(stage).entries()) {
    // The seed gives every check the same kinds of request.
    const seeded = `${extreme} --seed ${index + 1}`;
    const { valid } = await runOnce(seeded, program, settings);
    if (valid !== true) return await tryFlyIo();
  }
  if (limits === undefined) return "strict";
  const measured = await runOnce(flags, program, settings);
  if (measured.valid !== true) return await tryFlyIo();
  if (await meetsLimits(stage, measured, settings)) return "strict";
  return withFlyIoLimits(stage).benchmark.limits ? undefined : await tryFlyIo();
}

/** Runs the burst of the check for races, and returns its verdict. */
export async function burstInRealTime(
  flags: string,
  program: string,
  settings: CheckSettings,
): Promise<Validity> {
  const options: TestOptions = {
    ...testOf(flags, program, settings),
    // A timeout on a busy machine is not a race.
    availability: undefined,
  };
  const result = await runWithProgress(options, settings.signal);
  settings.signal.throwIfAborted();
  // Under contention, some type of request may never succeed.
  if (result.valid === "unknown" && result.workload.valid === true) return true;
  if (result.valid !== false) return result.valid;
  await printFailedRun(result, testCommandFor(options), settings, [
    MAY_NOT_REPEAT,
  ]);
  return false;
}

/** Runs fly.io's test, if there is one, and returns its level if it passes. */
async function runFlyIoTest(
  stage: Stage,
  program: string,
  settings: CheckSettings,
): Promise<Level | undefined> {
  const flags = flyIoFlags(stage);
  if (flags === undefined) return undefined;
  const options = testOf(
    `${flags} --show-maelstrom-verdict --seed fly-1`,
    program,
    settings,
  );
  inform(
    `\nRunning fly.io's test in real time for ${options.timeLimitSeconds} s`,
  );
  const result = await runWithProgress(options, settings.signal);
  settings.signal.throwIfAborted();
  if (result.asMaelstrom?.valid === true) {
    const measured = { ...result, replay: testCommandFor(options) };
    const passed = await meetsLimits(
      withFlyIoLimits(stage),
      measured,
      settings,
    );
    return passed ? "fly.io" : undefined;
  }
  if (settings.flyIoOnly) {
    await printFailedRun(result, testCommandFor(options), settings, [
      MAY_NOT_REPEAT,
    ]);
  } else inform("That test failed too.");
  return undefined;
}

/** Compares a run with a stage's limits, and prints the comparison. */
async function meetsLimits(
  stage: Stage,
  measured: RepeatableResult,
  { rebuild }: CheckSettings,
): Promise<boolean> {
  const { limits } = stage.benchmark;
  if (limits === undefined) return true;
  const figures = stageFigures(basicFigures(measured));
  const exceeded = exceededLimits(figures, limits);
  inform(`\n${formatFigures(stage, stage.benchmark.flags, figures, exceeded)}`);
  if (exceeded.length === 0) return true;
  await explainMissedLimits(exceeded, measured, measured.replay, rebuild);
  return false;
}

/** Runs a test, and prints its cause of failure if it is not valid. */
async function runOnce(
  flags: string,
  program: string,
  settings: CheckSettings,
): Promise<RepeatableResult> {
  const options = withWorstCase(
    testOf(`${flags} --fail-on-exception`, program, settings),
  );
  const faults = options.faultScript ? "long partitions" : "no faults";
  inform(
    `Running in real time for ${options.timeLimitSeconds} s, with ${options.rate} ` +
      `requests per second and ${faults}`,
  );
  const result = await runWithProgress(options, settings.signal);
  settings.signal.throwIfAborted();
  if (result.valid === true) inform("The run was valid.");
  else {
    const replay = testCommandFor(withSavedScript(options, result.storePath));
    await printFailedRun(result, replay, settings, [MAY_NOT_REPEAT]);
  }
  return { ...result, replay: testCommandFor(options) };
}

/** Saves a run's fault script with its results, so that it can be replayed. */
function withSavedScript(options: TestOptions, storePath: string): TestOptions {
  const script = options.faultScript;
  if (script === undefined || storePath === "") return options;
  const file = resolve(storePath, script.file);
  writeFileSync(file, formatFaultScript(script.steps));
  return { ...options, faultScript: { ...script, file } };
}
