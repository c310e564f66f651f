/**
 * The notes about flags that a command accepts, but that have no effect.
 *
 * @module
 */
import {
  ignoredBy,
  ownersOf,
  withWorkload,
  workloadOf,
} from "@glomers/cluster/options";
import { Arguments, type Command } from "@glomers/flags/command";
import { jepsenFlagReasons } from "./run_command_flags.ts";

/** The name of a flag, and the reason why it is ignored, if it is. */
type Ignored = readonly [name: string, reason: string | undefined];

/**
 * Returns a note for each given flag that the command ignores.
 *
 * @param others the ignored flags besides those of Jepsen and of other workloads
 */
export function ignoredFlagNotes(
  syntax: Command,
  args: readonly string[],
  others: readonly Ignored[] = [],
): string[] {
  const given = new Arguments(args, withWorkload(syntax, args));
  const workload = workloadOf(args);
  const foreign = workload === undefined
    ? []
    : Object.keys(ignoredBy(workload)).map((name): Ignored => [
      name,
      `it is for ${ownersOf(name)}, not for ${workload.name}`,
    ]);
  return [...Object.entries(jepsenFlagReasons), ...foreign, ...others]
    .filter(([name, reason]) => given.has(name) && reason)
    .map(([name, reason]) => `--${name} has no effect: ${reason}.`);
}
