/**
 * Tracks how the user invoked glomers, so that printed commands can be pasted
 * into the same shell.
 *
 * @module
 */
import { quoted } from "./flags.ts";

/** The environment variable in which run.sh passes its own path, `$0`. */
const VARIABLE = "RUN_SH";

/**
 * The prefix of printed commands, such as `npx glomers`. It is set only if a
 * single executable provides all commands.
 */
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
 * @param command the command to run, or the empty string for run.sh without a
 * subcommand, which runs the challenges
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
 * Formats a script's path so that it can be the first word of a shell command.
 * Without a `./` prefix, the shell would search PATH for a bare name such as
 * `run.sh`, and would parse `a=b/run.sh` as a variable assignment.
 */
function asCommandWord(path: string): string {
  const needsPrefix = !path.includes("/") || /^(-|\w+=)/.test(path);
  return quoted([needsPrefix ? `./${path}` : path]);
}
