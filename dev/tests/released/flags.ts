/**
 * Lists the flags of a command.
 *
 * `deno run -A dev/tests/released/flags.ts COMMAND...` prints one line per command.
 *
 * @module
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const MAIN = fileURLToPath(new URL("../../../glomers.ts", import.meta.url));

/** Matches the left column of a list of flags, or the aliases of a flag. */
const DEFINITION =
  /^ {2,6}(?:-\w, )?--?[\w-]+|also\s+accepted\s+as(?:\s+(?:(?:or|and)\s+)?-[\w-]+,?)+/gm;

/** Returns the flags that a help text defines, but not those it only mentions. */
export function flagsIn(help: string): string[] {
  const definitions = help.match(DEFINITION) ?? [];
  return [...new Set(definitions.join(" ").match(/-[\w-]+/g))].sort();
}

/** Returns the output of a command. Throws if the command fails. */
export const outputOf = (...args: readonly string[]): string =>
  execFileSync(
    Deno.execPath(),
    ["run", ...LOCK_FLAGS, "--allow-all", "--quiet", MAIN, ...args],
    { encoding: "utf8" },
  );

if (import.meta.main) {
  for (const command of Deno.args) {
    console.log(command, ...flagsIn(outputOf(command, "--help")));
  }
}
