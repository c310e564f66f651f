/**
 * Tracks how the user invoked glomers, so that printed commands can be pasted
 * into the same shell.
 *
 * @module
 */
import { quoted } from "../../checkers/util/flags.ts";

/** The environment variable in which run.sh passes its own path, `$0`. */
const VARIABLE = "RUN_SH";

/** The command prefix, if a single executable provides all commands. */
let program: string | undefined;

/** Sets the prefix of printed commands, such as `npx glomers`. */
export function callAs(words: string): void {
  program = words;
}

/** Returns whether a single executable provides all commands. */
export const isOneProgram = (): boolean => program !== undefined;

/**
 * Returns the shell text that runs a command: `npx glomers test`,
 * `./run.sh workbench test` or `deno task workbench test`.
 *
 * @param command empty for run.sh itself, which runs the challenges
 */
export function calledAs(
  command: string,
  runSh: string | undefined = globalThis.Deno?.env.get(VARIABLE), // not in a browser
): string {
  if (program !== undefined) {
    return `${program} ${command.replace(/^workbench ?/, "")}`.trimEnd();
  }
  if (!runSh) return command === "" ? "./run.sh" : `deno task ${command}`;
  return `${asCommandWord(runSh)} ${command}`.trimEnd();
}

/**
 * Writes a script's path as the first word of a command. The shell would look up
 * a bare name (from `sh run.sh`) on PATH, and would read `a=b/run.sh` as an
 * assignment.
 */
function asCommandWord(path: string): string {
  const needsPrefix = !path.includes("/") || /^(-|\w+=)/.test(path);
  return quoted([needsPrefix ? `./${path}` : path]);
}
