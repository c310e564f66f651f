/**
 * Converts a verdict to the exit code of a command.
 *
 * @module
 */
import { type Validity } from "@glomers/checkers/history";

/** Returns 0 for a valid verdict, 1 for an invalid one, and 2 for unknown. */
export function exitCode({ valid }: { readonly valid: Validity }): number {
  if (valid === "unknown") return 2;
  return valid ? 0 : 1;
}
