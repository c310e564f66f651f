/**
 * Selects and runs a command. Each command's code is loaded on demand.
 *
 * @module
 */
export { runCommand } from "../command.ts";
export {
  challengeCommand,
  maintainerCommands,
  stageCommand,
  userCommands,
} from "../command_table.ts";
export { main, runCommandLine } from "../main.ts";
