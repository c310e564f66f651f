/**
 * The error for a project that contains more than one program.
 *
 * @module
 */
import { relative } from "node:path";
import { pathArgument, quoted } from "@glomers/flags";
import { RunError } from "@glomers/common";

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
