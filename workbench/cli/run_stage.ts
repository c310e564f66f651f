/**
 * The entry point of a command such as `glomers 3c` in an exercise project.
 *
 * @module
 */
import { usage } from "@glomers/flags/command";
import { runCommand } from "./command.ts";
import { preferRunSh } from "./project/invocation.ts";

/** Checks the stage that the arguments name, and ends the process. */
export async function runStage(args: readonly string[]): Promise<never> {
  preferRunSh();
  const { command } = await import("./commands/exercises/stage.ts");
  const help = () => usage(command.syntax);
  return await runCommand("", help, (signal) => command.run(args, signal));
}
