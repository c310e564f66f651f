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
  checkStage,
  type Level,
  levelOf,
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
  SeedPool,
} from "@glomers/search/pool";
import { type SeedRunner } from "@glomers/search";
import { sizeOfFailure } from "@glomers/search/explain";
import {
  explanationText,
  type Investigated,
  secureFailure,
  stopText,
} from "../../investigate.ts";
import { type PoolOpener, replayIntoStore } from "../../store_failure.ts";
import { row } from "../../terminal/summary.ts";
import { checkExecutable } from "../simulate/check_executable.ts";
import { hostFields } from "../simulate/choose_host.ts";
import { SEED_TIMEOUT } from "../simulate/options.ts";
import { requireTracer } from "../simulate/prepare_program.ts";
import {
  type CheckSettings,
  printFailedRun,
  SOURCE_CHANGED,
} from "./failed_run.ts";
import { explainMissedLimits } from "./missed_limits.ts";
import { StageProgress } from "./stage_progress.ts";
import { formatFigures } from "./stage_text.ts";

/**
 * The CPU time limit of a run, in seconds, in a stage without a large
 * benchmark. It bounds the wait for the diagnosis of a message storm.
 */
const SMALL_RUN_TIMEOUT = 20;

/** Returns the host that simulates a program, unless it is the default one. */
export const hostOf = (
  program: string,
  isExecutable: boolean,
): SimulatedRun["host"] =>
  isExecutable ? hostFields({ program }, "process").host : undefined;

/** The worker processes of one check, which all of its executables share. */
export class StagePools implements AsyncDisposable {
  /** The pools, by program. All executables have the key "". */
  readonly #pools = new Map<string, SeedPool>();

  constructor(
    private readonly stage: Stage,
    private readonly settings: CheckSettings,
  ) {}

  /** Whether a run of the Python host had to be repeated on the tracer. */
  get hasTracedPython(): boolean {
    return this.#pools.values().some((pool) => pool.hasTracedPython);
  }

  /** Returns the pool for a program, and a function that opens more like it. */
  open(
    program: string,
    isExecutable: boolean,
  ): { pool: SeedRunner; openPool: PoolOpener } {
    const { stage, settings } = this;
    if (hostOf(program, isExecutable) === "python") checkExecutable(program);
    else if (isExecutable) requireTracer(program);
    const openPool = (overrides?: Parameters<PoolOpener>[0]) =>
      new SeedPool({
        size: settings.jobs,
        programs: isExecutable ? [] : [program],
        tracesExecutables: isExecutable,
        timeout: stage.benchmark.limits || settings.flyIoOnly
          ? SEED_TIMEOUT
          : SMALL_RUN_TIMEOUT,
        signal: settings.signal,
        ...overrides,
      });
    const pool = this.#pools.getOrInsertComputed(
      isExecutable ? "" : program,
      () => openPool(),
    );
    return { pool, openPool };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const pool of this.#pools.values()) await pool[Symbol.asyncDispose]();
  }
}

export interface PooledSettings extends CheckSettings {
  readonly pools: StagePools;
  /** Whether the project's language gets the fewer runs of an executable. */
  readonly hasFewerRuns: boolean;
}

/**
 * Simulates the seeds of a stage, and returns the level that passed, if any.
 *
 * @throws {UnsupportedError} if the program cannot be simulated here
 * @throws {RunError} if the program cannot run at all
 */
export async function checkBySimulation(
  stage: Stage,
  program: string,
  isExecutable: boolean,
  settings: PooledSettings,
): Promise<Level | undefined> {
  const { pool, openPool } = settings.pools.open(program, isExecutable);
  const result = await runSeeds(
    stage,
    program,
    isExecutable,
    pool,
    openPool,
    settings,
  );
  const { figures, exceeded, overLimit } = result;
  if (figures !== undefined) {
    const { length } = result.seeds;
    inform(
      length === 1 ? "The run was valid." : `All ${length} runs were valid.`,
    );
    inform(`\n${formatFigures(stage, figures, exceeded)}`);
  }
  if (overLimit !== undefined) {
    const { signal, rebuild } = settings;
    // Unlike a failure, this run is not worth waiting for after an interruption.
    const stored = await replayIntoStore(
      overLimit,
      (options) => openPool({ ...options, signal }),
    )
      .finally(() => signal.throwIfAborted());
    await explainMissedLimits(
      exceeded,
      stored.result,
      commandFor(stored.run),
      rebuild,
    );
  }
  for (const note of result.notes ?? []) inform(`\nNote: ${note}`);
  return levelOf(result);
}

/**
 * Simulates the burst of the check for races, and returns whether it passed.
 *
 * @throws {UnsupportedError} if the program cannot be simulated here
 */
export async function simulateBurst(
  flags: string,
  program: string,
  settings: PooledSettings,
): Promise<boolean> {
  const { signal, pools } = settings;
  const isExecutable = !program.endsWith(".wasm");
  const { pool, openPool } = pools.open(program, isExecutable);
  const run: SimulatedRun = {
    ...parseRun([...flags.split(" "), "--program", program]),
    isExecutable: isExecutable || undefined,
  };
  const outcomes = [];
  for await (const outcome of pool.all([{ run }])) outcomes.push(outcome);
  signal.throwIfAborted();
  const [[, verdict]] = outcomes;
  // Under contention, some type of request may never succeed.
  if (verdict.valid === "unknown" ? verdict.isHistoryValid : verdict.valid) {
    return true;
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
  return false;
}

async function runSeeds(
  stage: Stage,
  program: string,
  isExecutable: boolean,
  pool: SeedRunner,
  openPool: PoolOpener,
  settings: PooledSettings,
): Promise<StageResult> {
  const { signal } = settings;
  using progress = new StageProgress();
  const shrinkingRunner = ignoringLimits(pool);
  let hasFailed = false;
  const result = await checkStage(stage, {
    program,
    isExecutable: isExecutable || undefined,
    host: hostOf(program, isExecutable),
    hasFewerRuns: settings.hasFewerRuns,
    // Once a seed has failed, a limit of the simulator must not hide the
    // failure.
    runner: { all: (runs) => (hasFailed ? shrinkingRunner : pool).all(runs) },
    level: settings.flyIoOnly ? "fly.io" : undefined,
    stopAtFirstFailure: true,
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
    },
    signal,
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
