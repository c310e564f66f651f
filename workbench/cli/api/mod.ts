/**
 * Selects and runs a command. Each command's code is loaded on demand.
 *
 * @module
 */
export { runCommand } from "../command.ts";
export { maintainerCommands, workbenchCommands } from "../command_table.ts";
export { runWorkbench } from "../main.ts";
export { isStageCommand } from "../project/find_project.ts";
