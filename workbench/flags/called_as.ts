/**
 * Tracks how the user invoked glomers, so that printed commands can be pasted
 * into the same shell.
 *
 * @module
 */
import { shell } from "./shell_words.ts";
import { RUN_SCRIPT } from "@glomers/common/platform";

/** Returns the shell text that starts glomers. */
let program = (): string => shell.command(RUN_SCRIPT);

/**
 * Sets the prefix of printed commands, such as `./run.sh`. It is determined
 * on demand, because that involves a search of PATH.
 */
export function callAs(words: () => string): void {
  program = words;
}

/**
 * Returns the shell text that runs a command, such as `./run.sh test`.
 *
 * @param command the command's name, or the empty string for the program alone
 */
export function calledAs(command: string): string {
  return `${program()} ${command}`.trimEnd();
}
