/**
 * The options of a pool of worker processes.
 *
 * @module
 */
import { type SeedProgress } from "../watchers/seed_progress.ts";
import { type SeedJob } from "../verdict.ts";

export interface SeedPoolOptions {
  /** The number of processes. @default the number of cores */
  readonly size?: number;
  /**
   * The modules to run. A worker may read only these modules and their imports.
   * Its only other permission is access to `storePath`.
   */
  readonly programs: readonly string[];
  /**
   * The path of a program that had to be compiled, and the path of the compiled
   * module that workers run in its place.
   */
  readonly built?: { readonly source: string; readonly module: string };
  /**
   * Whether the workers trace executables. They then have every permission,
   * because they call libc and start the user's program. They also share a
   * temporary folder, which the pool removes when it closes.
   */
  readonly tracesExecutables?: boolean;
  /** A folder that the processes may write to. @default none */
  readonly storePath?: string;
  /** The CPU time limit of a run, in seconds. */
  readonly timeout: number;
  /** Whether that limit begins again whenever the run advances. */
  readonly limitsOnlyStandstill?: boolean;
  /**
   * The CPU time that a process may use without waiting, in seconds.
   * @default the limit of its host
   */
  readonly stepSeconds?: number;
  /** Called with each progress report of a run that is not very short. */
  readonly onProgress?: (job: SeedJob, reach: SeedProgress) => void;
  /**
   * The host and port on which the only worker waits for a debugger. Its runs
   * then have no time limit.
   */
  readonly inspect?: string;
  /**
   * Whether the workers collect garbage more often. This slows short runs down,
   * but it keeps the memory of a long run close to what the run retains.
   * @default false
   */
  readonly savesMemory?: boolean;
  /**
   * The project checkout whose workbench runs the seeds. @default the checkout
   * that contains this file
   */
  readonly project?: string;
  /** Whether to print the runs' logs. @default false */
  readonly showLogs?: boolean;
  /** A signal that closes the pool when it is aborted. */
  readonly signal?: AbortSignal;
}
