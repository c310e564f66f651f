/**
 * The interface of the modules in `commands/`.
 *
 * @module
 */
import { type Command } from "./arguments.ts";
import { type Flags } from "./flags.ts";

/** The flags, help text and implementation of a command. */
export interface CommandModule {
  readonly syntax: Command;
  /** The flags that depend on the workload or model, for shell completion. */
  readonly moreFlags?: Flags;
  /** Returns additional sections, which `--help` prints below the flags. */
  moreHelp?(args: readonly string[]): string | Promise<string>;
  /**
   * Runs the command and returns its exit code.
   *
   * @param args the arguments after the command's name
   * @param signal aborted when the user interrupts the command
   */
  run(args: readonly string[], signal: AbortSignal): number | Promise<number>;
}

/** A function that imports a command. */
export type CommandLoader = () => Promise<{ readonly command: CommandModule }>;
