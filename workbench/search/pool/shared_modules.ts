/**
 * Reports the modules that simulated nodes share, although real processes would
 * each have their own copy.
 *
 * @module
 */
import { indent, warn } from "@glomers/terminal";
import { type SeedJob } from "../verdict.ts";

/** The modules that this command has already reported. */
const reported = new Set<string>();

/** Prints a note about the modules that have not been reported yet. */
export function reportSharedModules(modules: readonly string[]): void {
  const unreported = modules.filter((module) => !reported.has(module));
  if (unreported.length === 0) return;
  for (const module of unreported) reported.add(module);
  warn(describeSharedModules(unreported));
}

/** Returns the note about shared modules. */
export const describeSharedModules = (modules: readonly string[]): string =>
  "All simulated nodes and runs share one copy of these modules, so any " +
  "state in them is shared too. Real processes would not share it.\n" +
  indent(modules.join("\n"));

/** Identifies the inputs that a package may have read when it was loaded. */
export const invocationOf = ({ run }: SeedJob): string =>
  JSON.stringify([run.args, run.disk, run.env]);

/** Warns that a run differed from its replay in a new worker. */
export function reportLastingState(
  seed: string,
  modules: readonly string[],
): void {
  warn(
    `Seed ${seed} sent different messages after other seeds than on its own, ` +
      "so runs of this program may not replay exactly. The likely cause is " +
      `state that outlives a run in these modules: ${modules.join(", ")}. ` +
      "To give each node its own copy, make the program an executable script " +
      "that calls run(), and pass it to `simulate --bin`.",
  );
}
