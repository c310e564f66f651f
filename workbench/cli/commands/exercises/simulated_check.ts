/**
 * Checks a stage under virtual time and prints the result.
 *
 * @module
 */
import { damageOf } from "@glomers/analysis/explanation";
import { counted } from "@glomers/common";
import { formatFindings } from "@glomers/checkers/findings";
import { type Stage } from "@glomers/exercises";
import { inform } from "@glomers/terminal";
import {
  benchmarkFlags,
  checkStage,
  failed,
  type Outcome,
  type Outcomes,
  PASSED,
  problemOf,
  runFlyIoTest,
  type StageCheckOptions,
  type StageResult,
  TRACED_STAGE_SHRINK_RUNS,
} from "@glomers/search/exercises";
import {
  commandFor,
  parseRun,
  type SimulatedRun,
} from "@glomers/cluster/options";
import {
  ignoringLimits,
  NOT_DETERMINISTIC,
  REPLAY_DIFFERS,
  type SeedPool,
} from "@glomers/search/pool";
import { type FailingRun, inOrder, type Seeds } from "@glomers/search";
import { sizeOfFailure } from "@glomers/search/explain";
import {
  explanationText,
  type Investigated,
  secureFailure,
  stopText,
} from "../../investigate.ts";
import { type PoolOpener, replayIntoStore } from "../../store_failure.ts";
import { row } from "../../terminal/summary.ts";
import {
  type CheckSettings,
  printFailedRun,
  SOURCE_CHANGED,
} from "./failed_run.ts";
import { explainMissedLimits } from "./missed_limits.ts";
import { hostOf, type StagePools } from "./stage_pools.ts";
import { StageProgress } from "./stage_progress.ts";
import { formatFigures, formatMiss } from "./stage_text.ts";

/** The number of runs per worker that may be queued for an executable. */
const QUEUED_RUNS = 8;

export interface PooledSettings extends CheckSettings {
  readonly pools: StagePools;
  /** Whether the project's language gets the fewer runs of an executable. */
  readonly hasFewerRuns: boolean;
  /** Called whenever the result changes. */
  readonly onProgress?: (result: StageResult) => void;
}

/**
 * Simulates the seeds of a stage, prints the result, and returns the outcomes.
 *
 * @throws {UnsupportedError} if the program cannot be simulated here
 * @throws {RunError} if the program cannot run at all
 */
export async function checkBySimulation(
  stage: Stage,
  program: string,
  isExecutable: boolean,
  settings: PooledSettings,
): Promise<Outcomes> {
  const { pool, openPool } = settings.pools.open(program, isExecutable);
  const result = await runSeeds(
    stage,
    program,
    isExecutable,
    pool,
    openPool,
    settings,
  );
  const { figures, range, exceeded, overLimit, miss } = result;
  const performance = miss ? formatMiss(stage, miss) : figures &&
    formatFigures(stage, benchmarkFlags(stage), figures, exceeded, range);
  if (performance !== undefined) {
    const { length } = result.seeds.filter(({ status }) => status === "passed");
    // In fly.io's test, the heading of the figures counts the same runs.
    if (length > 1 && !settings.flyIoOnly) {
      inform(
        `All ${length} runs under the stage's load and faults were valid.`,
      );
    } else if (length > 0) inform("Every run was valid.");
    inform(`\n${performance}`);
  }
  if (overLimit !== undefined) {
    const { signal, rebuild } = settings;
    const { run } = overLimit;
    inform(
      `\nThe details below are from a run with ${run.timeLimitSeconds} s of requests.`,
    );
    // A shortened run should be valid too.
    const expected = {
      ...overLimit.verdict,
      valid: true,
      kinds: [],
      isAborted: false,
    };
    const progress = new StageProgress("Storing the run for its report");
    // Unlike a failure, this run is not worth waiting for after an interruption.
    const stored = await replayIntoStore(
      { run, verdict: expected },
      (options) =>
        openPool({ ...options, signal, onProgress: progress.showRun }),
    )
      .finally(() => {
        progress.erase();
        signal.throwIfAborted();
      });
    for (const text of formatFindings(stored.verdict.findings, settings)) {
      inform(`\n${text}`);
    }
    await explainMissedLimits(
      exceeded,
      stored.result,
      commandFor(stored.run),
      rebuild,
    );
  }
  for (const note of result.notes ?? []) inform(`\nNote: ${note}`);
  return result.outcomes;
}

/**
 * Simulates fly.io's test after a strict failure, and shows only its progress.
 *
 * @throws {RunError} if the program cannot run at all
 */
export async function simulateFlyIoTest(
  stage: Stage,
  program: string,
  isExecutable: boolean,
  settings: PooledSettings,
): Promise<Outcomes> {
  const { pool } = settings.pools.open(program, isExecutable);
  inform("\nRunning fly.io's test. Ctrl-C keeps the failure above.");
  using progress = new StageProgress("fly.io's test is running");
  using resources = new DisposableStack();
  settings.pools.onProgress = progress.showRun;
  resources.defer(() => settings.pools.onProgress = undefined);
  resources.defer(() => pool.abandon());
  return await runFlyIoTest(stage, {
    ...optionsFor(program, isExecutable, settings),
    runner: ignoringLimits(pool),
  });
}

function optionsFor(
  program: string,
  isExecutable: boolean,
  { invocation, hasFewerRuns, signal }: PooledSettings,
): Omit<StageCheckOptions, "runner"> {
  return {
    program,
    ...invocation,
    isExecutable: isExecutable || undefined,
    host: hostOf(program, isExecutable),
    hasFewerRuns,
    stopAtFirstFailure: true,
    stopsEarly: true,
    signal,
  };
}

/**
 * Simulates the burst of the check for races, without printing anything.
 *
 * @throws {UnsupportedError} if the program cannot be simulated here
 */
export async function simulateBurst(
  flags: string,
  program: string,
  { pools, invocation }: PooledSettings,
): Promise<FailingRun> {
  const isExecutable = !program.endsWith(".wasm");
  const run: SimulatedRun = {
    ...parseRun([...flags.split(" "), "--program", program]),
    ...invocation,
    isExecutable: isExecutable || undefined,
  };
  const { pool } = pools.open(program, isExecutable);
  return { run, verdict: await pool.run({ run }) };
}

/** Returns the outcome of a burst, and prints its failure if it has one. */
export async function judgeBurst(
  { run, verdict }: FailingRun,
  settings: PooledSettings,
): Promise<Outcome> {
  const { signal, pools } = settings;
  const { pool, openPool } = pools.open(run.program, run.isExecutable === true);
  // Under contention, some type of request may never succeed.
  if (verdict.valid === "unknown" ? verdict.isHistoryValid : verdict.valid) {
    return PASSED;
  }
  const investigate = await secureFailure(
    { run, verdict },
    "\nThe run failed",
    {
      pool,
      openPool,
      isDetailed: settings.verbose,
      // The detector's report needs no smaller run.
      limits: verdict.kinds.includes("data-race")
        ? { shrinkRuns: 0 }
        : settings,
      defaultRuns: TRACED_STAGE_SHRINK_RUNS,
      signal,
    },
  );
  const smallest = await investigate();
  if (signal.reason !== SOURCE_CHANGED) await printFailure(smallest, settings);
  signal.throwIfAborted();
  return failed(problemOf(smallest.verdict));
}

async function runSeeds(
  stage: Stage,
  program: string,
  isExecutable: boolean,
  pool: SeedPool,
  openPool: PoolOpener,
  settings: PooledSettings,
): Promise<StageResult> {
  const { signal } = settings;
  using progress = new StageProgress();
  using resources = new DisposableStack();
  settings.pools.onProgress = progress.showRun;
  resources.defer(() => settings.pools.onProgress = undefined);
  // An executable's runs differ so much in length that a short queue would
  // leave workers idle.
  const runner: Seeds = isExecutable
    ? {
      all: (jobs) =>
        inOrder(jobs, (job) => pool.run(job), QUEUED_RUNS * pool.size),
      abandon: () => pool.abandon(),
    }
    : { all: (jobs) => pool.all(jobs) };
  const shrinkingRunner = ignoringLimits(pool);
  let hasFailed = false;
  const result = await checkStage(stage, {
    ...optionsFor(program, isExecutable, settings),
    // Once a seed has failed, a limit of the simulator must not hide the
    // failure.
    runner: {
      ...runner,
      all: (runs) => (hasFailed ? shrinkingRunner : runner).all(runs),
    },
    level: settings.flyIoOnly ? "fly.io" : "strict",
    async reduce(found, { runs, nodeCost }) {
      const occasion = `\nSeed ${found.run.seed} failed`;
      const investigate = await secureFailure(found, occasion, {
        pool,
        openPool,
        isDetailed: settings.verbose,
        limits: settings,
        defaultRuns: runs,
        nodeCost,
        signal,
      });
      const smallest = await investigate();
      // In `watch`, a newer version of the program has superseded this failure.
      if (signal.reason !== SOURCE_CHANGED) {
        await printFailure(smallest, settings);
      }
      return smallest;
    },
    onProgress(state) {
      hasFailed = state.first !== undefined || state.exceeded.length > 0;
      progress.show(state);
      settings.onProgress?.(state);
    },
  }).catch((error) => {
    pool.abandon();
    throw error;
  });
  signal.throwIfAborted();
  return result;
}

function describeSize(failure: Investigated): string {
  const { operations } = sizeOfFailure(failure);
  const size = new Intl.ListFormat("en").format([
    counted(failure.run.nodeIds.length, "node"),
    // The count excludes the final operations, so 0 would be misleading.
    ...operations > 0 ? [counted(operations, "operation")] : [],
  ]);
  return failure.stoppedBy === undefined
    ? `The smallest failing run has ${size}.`
    : `This failing run has ${size}.`;
}

async function printFailure(
  failure: Investigated,
  settings: CheckSettings,
): Promise<void> {
  if (failure.runs > 0) inform(describeSize(failure));
  for (const line of stopText(failure, settings)) inform(line);
  const { run, result, advice } = failure.stored;
  const replay = commandFor({ ...run, logStderr: true });
  if (result !== undefined) {
    const paragraphs = explanationText(failure, settings.verbose);
    // The findings can fill a screen, so the damaging step precedes them.
    if (failure.explanation && damageOf(failure.explanation)) {
      inform(`\n${paragraphs.shift()}`);
    }
    return await printFailedRun(result, replay, settings, [
      ...paragraphs,
      ...advice ? [advice] : [],
    ]);
  }
  const warning = run.isExecutable ? REPLAY_DIFFERS : NOT_DETERMINISTIC;
  const sections = [
    ...formatFindings(failure.verdict.findings, settings),
    ...failure.verdict.isAborted ? [] : [warning],
    ...row("rebuild", settings.rebuild),
    ...row("replay", replay),
  ];
  inform(`\n${sections.join("\n\n")}`);
}
