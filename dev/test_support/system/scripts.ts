/**
 * Starts scripts on every system, although Windows ignores shebang lines.
 *
 * @module
 */
import { startCommand } from "@glomers/cluster/system";

/** Returns the command that runs a script as its shebang line says. */
export function scriptCommand(
  script: string,
  { args = [], ...options }: Deno.CommandOptions = {},
): Deno.Command {
  const [program, ...flags] = startCommand(script);
  return new Deno.Command(program, { ...options, args: [...flags, ...args] });
}
