/**
 * Checks a stage under virtual time and prints the result.
 *
 * @module
 */
import { counted, formatFindings } from "@glomers/checkers/findings";
import { type Stage } from "@glomers/maelstrom/exercises";
import { say } from "@glomers/terminal";
import { checkStage, type StageResult } from "@glomers/search/exercises";
import { commandFor, wordsFor } from "@glomers/cluster/options";
import {
  ignoringLimits,
  NOT_DETERMINISTIC,
  REPLAY_DIFFERS,
  SeedPool,
} from "@glomers/search/pool";
import { type FailingRun } from "@glomers/search";
import { type TestResult } from "@glomers/cluster";
import { type RunAdvice } from "../../print_run.ts";
import { row } from "../../terminal/summary.ts";
import { SEED_TIMEOUT } from "../simulate/options.ts";
import { requireTracer } from "../simulate/prepare_program.ts";
import { simulateCommand } from "../simulate/simulate.ts";
import { type CheckSettings, printFailedRun } from "./failed_run.ts";
import { StageProgress } from "./stage_progress.ts";
import { formatFigures } from "./stage_text.ts";

/**
 * The CPU time limit of a run, in seconds, in a stage without a large
 * benchmark. It bounds the wait for the diagnosis of a message storm.
 */
const SMALL_RUN_TIMEOUT = 20;

/**
 * Simulates the seeds of a stage, and returns whether the stage passed.
 *
 * @throws {UnsupportedError} if the program cannot be simulated here
 * @throws {RunError} if the program cannot run at all
 */
export async function checkBySimulation(
  stage: Stage,
  program: string,
  isExecutable: boolean,
  settings: CheckSettings,
): Promise<boolean> {
  if (isExecutable) requireTracer(program);
  const result = await runSeeds(stage, program, isExecutable, settings);
  const { first, smallest = first, figures, exceeded } = result;
  if (first !== undefined && smallest !== undefined) {
    if (smallest.run !== first.run) say(describeSize(smallest));
    await printFailure(smallest, settings);
  } else if (figures !== undefined) {
    say(`All ${counted(result.seeds.length, "run")} were valid.`);
    say(`\n${formatFigures(stage, figures, exceeded)}`);
  }
  return result.status === "passed";
}

async function runSeeds(
  stage: Stage,
  program: string,
  isExecutable: boolean,
  { signal, jobs }: CheckSettings,
): Promise<StageResult> {
  await using pool = new SeedPool({
    size: jobs,
    programs: isExecutable ? [] : [program],
    tracesExecutables: isExecutable,
    timeout: stage.benchmark.limits ? SEED_TIMEOUT : SMALL_RUN_TIMEOUT,
    signal,
  });
  using progress = new StageProgress();
  const shrinkingRunner = ignoringLimits(pool);
  let hasFailed = false;
  const result = await checkStage(stage, {
    program,
    isExecutable: isExecutable || undefined,
    // Once a seed has failed, a limit of the simulator must not hide the
    // failure.
    runner: { all: (runs) => (hasFailed ? shrinkingRunner : pool).all(runs) },
    stopAtFirstFailure: true,
    onProgress(state) {
      hasFailed = state.first !== undefined;
      progress.show(state);
    },
    signal,
  });
  signal.throwIfAborted();
  return result;
}

function describeSize({ run, verdict }: FailingRun): string {
  const operations = run.keepOps?.length ?? verdict.mainOperations;
  const faults = run.keepFaults?.length ?? verdict.faults;
  const size = new Intl.ListFormat("en").format([
    counted(run.nodeIds.length, "node"),
    // The count excludes the final operations, so 0 would be misleading.
    ...operations > 0 ? [counted(operations, "operation")] : [],
    faults > 0 ? counted(faults, "fault") : "no faults",
  ]);
  return `The smallest failing run has ${size}.`;
}

/** Replays a failure to diagnose and store it, and prints its cause. */
async function printFailure(
  { run, verdict }: FailingRun,
  settings: CheckSettings,
): Promise<void> {
  const replay = commandFor({ ...run, logStderr: true });
  let replayed: { result: TestResult; advice: RunAdvice } | undefined;
  // A run without messages exceeded a limit, and would exceed it again.
  if (verdict.messages > 0) {
    await simulateCommand(
      wordsFor(run),
      settings.signal,
      (result, _options, advice) => replayed = { result, advice },
      (options) => new SeedPool({ ...options, showLogs: false }),
    );
  }
  if (replayed !== undefined && replayed.result.valid !== true) {
    await printFailedRun(
      replayed.result,
      replay,
      settings,
      replayed.advice.hint,
    );
    return;
  }
  const warning = run.isExecutable ? REPLAY_DIFFERS : NOT_DETERMINISTIC;
  const sections = [
    ...formatFindings(verdict.findings, settings),
    ...replayed === undefined ? [] : [warning],
    ...row("replay", replay),
  ];
  say(`\n${sections.join("\n\n")}`);
}
