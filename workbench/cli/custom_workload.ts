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
 * Loads the workload if the command line specifies it as a file. This must
 * happen before parsing, because a workload defines its own flags.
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
