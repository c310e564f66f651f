/**
 * Loads a custom workload before the command line is parsed.
 *
 * @module
 */
import { resolve } from "node:path";
import { isModulePath } from "../cluster/user_file.ts";
import { loadWorkload } from "../workloads/load.ts";
import { workloadIn } from "../run/run_flags.ts";

/**
 * Loads the workload if the command line specifies it as a file. The workload
 * must be loaded before the rest of the command line is parsed, because it can
 * define additional flags.
 *
 * @throws {RunError} if the file cannot be loaded
 */
export async function loadCustomWorkload(
  args: readonly string[],
): Promise<void> {
  const name = workloadIn(args);
  if (name !== undefined && isModulePath(name)) {
    await loadWorkload(resolve(name));
  }
}
