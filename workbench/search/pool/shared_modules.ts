/**
 * Reports the modules that simulated nodes share, although real processes would
 * each have their own copy.
 *
 * @module
 */
import { indent, warn } from "@glomers/terminal";

/** The modules that this command has already reported. */
const reported = new Set<string>();

/** Prints a note about the modules that have not been reported yet. */
export function reportSharedModules(modules: readonly string[]): void {
  const unreported = modules.filter((module) => !reported.has(module));
  if (unreported.length === 0) return;
  for (const module of unreported) reported.add(module);
  warn(
    "All simulated nodes and runs share one copy of these modules, so any " +
      "state in them is shared too. Real processes would not share it.\n" +
      indent(unreported.join("\n")),
  );
}
