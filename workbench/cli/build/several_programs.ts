/**
 * The error for a project that contains more than one program.
 *
 * @module
 */
import { relative } from "node:path";
import { quoted } from "../../flags/flags.ts";
import { RunError } from "../../cluster/nodes/node_host.ts";
import { pathArgument } from "../../cluster/run/path_argument.ts";

/** Returns an error that lists the paths that `--program` accepts instead. */
export function severalPrograms(
  path: string,
  programs: readonly string[],
): RunError {
  const choices = programs.map((program) =>
    quoted([pathArgument(relative("", program))])
  );
  return new RunError(
    `${path} is not a single program. Choose one of these: ${
      choices.join(", ")
    }`,
  );
}
