/**
 * The shrinker's defaults, which a command's help needs without the shrinker.
 *
 * @module
 */

/** The default budget, in runs. */
export const SHRINK_RUNS = 4000;
/** The same budget for executables, which run much more slowly. */
export const TRACED_SHRINK_RUNS = 200;
/** The CPU seconds that a command spends on a failure, unless the user sets a limit. */
export const FAILURE_CPU_SECONDS = 30;

/** Returns the number of runs for shrinking a run of this kind of program. */
export const defaultShrinkRuns = (
  { isExecutable }: { readonly isExecutable?: boolean },
): number => isExecutable ? TRACED_SHRINK_RUNS : SHRINK_RUNS;

/** The default limits. The rest of the time is for analyzing, storing and reporting. */
export const CPU_LIMITS = {
  seconds: 0.6 * FAILURE_CPU_SECONDS,
  graceSeconds: 0.15 * FAILURE_CPU_SECONDS,
};
