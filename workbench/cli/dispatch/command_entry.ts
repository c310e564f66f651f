/**
 * The types of the command table.
 *
 * @module
 */
import { type CommandLoader } from "@glomers/flags/command";

/** A row of the list of commands. */
export interface CommandEntry {
  readonly name: string;
  /** A one-line description for `--help`. */
  readonly summary: string;
}

/** A command that every installation has. */
export interface UserCommand extends CommandEntry {
  /** Imports the command's module. */
  readonly load: CommandLoader;
  /**
   * Whether the command simulates programs. That requires a sandbox, which
   * Node.js lacks, so the npm package restarts such a command in Deno.
   */
  readonly simulates?: (args: readonly string[]) => boolean;
  /**
   * Whether a signal can safely end the command immediately. This is true only
   * for commands that start no other processes.
   */
  readonly needsNoCleanup?: boolean;
}

/** The whole table, for the commands that describe the other commands. */
export interface CommandTable {
  readonly challengeCommand: UserCommand;
  readonly stageCommand: UserCommand;
  readonly exerciseCommands: readonly UserCommand[];
  readonly mainCommands: readonly UserCommand[];
  readonly otherCommands: readonly UserCommand[];
  readonly userCommands: readonly UserCommand[];
  readonly maintainerCommands: readonly CommandEntry[];
}
