/**
 * The worker processes of a stage's check.
 *
 * @module
 */
import { type SimulatedRun } from "@glomers/cluster/options";
import { SeedPool, type SeedPoolOptions } from "@glomers/search/pool";
import { type PoolOpener } from "../../store_failure.ts";
import { checkExecutable } from "../simulate/check_executable.ts";
import { hostFields } from "../simulate/choose_host.ts";
import { requireTracer } from "../simulate/prepare_program.ts";
import { type CheckSettings } from "./failed_run.ts";

/** The CPU time for which a run may stand still by default, in seconds. */
export const STANDSTILL_SECONDS = 20;
/** The number of workers that every check needs: for a seed and the benchmark. */
const EARLY_WORKERS = 2;

/** Returns the host that simulates a program, unless it is the default one. */
export const hostOf = (
  program: string,
  isExecutable: boolean,
): SimulatedRun["host"] =>
  isExecutable ? hostFields({ program }, "process").host : undefined;

/** The pools of one check. All of its executables share one. */
export class StagePools implements AsyncDisposable {
  /** The receiver of the runs' progress reports. */
  onProgress: SeedPoolOptions["onProgress"];
  /** The pools, by module. That of the executables has the key undefined. */
  readonly #pools = new Map<string | undefined, SeedPool>();

  constructor(private readonly settings: CheckSettings) {}

  /** Whether a run of the Python host had to be repeated on the tracer. */
  get hasTracedPython(): boolean {
    return this.#pools.values().some((pool) => pool.hasTracedPython);
  }

  /** Starts the workers for executables, which need not have been built yet. */
  warmUp(): Promise<void> {
    return this.#poolOf(undefined).warmUp(EARLY_WORKERS);
  }

  /** Returns the pool for a program, and a function that opens more like it. */
  open(
    program: string,
    isExecutable: boolean,
  ): { pool: SeedPool; openPool: PoolOpener } {
    if (hostOf(program, isExecutable) === "python") checkExecutable(program);
    else if (isExecutable) requireTracer(program);
    const module = isExecutable ? undefined : program;
    return {
      pool: this.#poolOf(module),
      openPool: (overrides) => this.#create(module, overrides),
    };
  }

  #poolOf(module: string | undefined): SeedPool {
    return this.#pools.getOrInsertComputed(module, () => this.#create(module));
  }

  #create(
    module: string | undefined,
    overrides?: Partial<SeedPoolOptions>,
  ): SeedPool {
    const { jobs, seedTimeout, signal } = this.settings;
    return new SeedPool({
      size: jobs,
      programs: module === undefined ? [] : [module],
      tracesExecutables: module === undefined,
      timeout: seedTimeout ?? STANDSTILL_SECONDS,
      limitsOnlyStandstill: true,
      stepSeconds: seedTimeout,
      onProgress: (job, reach) => this.onProgress?.(job, reach),
      signal,
      ...overrides,
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const pool of this.#pools.values()) await pool[Symbol.asyncDispose]();
  }
}
