/**
 * Loads a custom workload before the command line is parsed.
 *
 * @module
 */
import { resolve } from "node:path";
import { isModulePath, workloadIn } from "@glomers/cluster/options";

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
    // Imported on demand, because it makes Deno load its timers, which is slow.
    const { loadWorkload } = await import("@glomers/cluster/user-modules");
    await loadWorkload(resolve(name));
  }
}
