/**
 * Converts a verdict to the exit code of a command.
 *
 * @module
 */
import { type Validity } from "@glomers/checkers/history";

/**
 * The environment variable that holds a replacement for exit code 1. A parent
 * process sets it to distinguish an invalid verdict from a failure of Deno.
 */
export const INVALID_CODE_VARIABLE = "GLOMERS_INVALID_CODE";

/** Returns 0 for a valid verdict, 1 for an invalid one, and 2 for unknown. */
export function exitCode({ valid }: { readonly valid: Validity }): number {
  if (valid === "unknown") return 2;
  return valid ? 0 : 1;
}
