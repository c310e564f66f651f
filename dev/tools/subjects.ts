/**
 * Defines `Subject`, which describes a solution that the `limits` and
 * `scenarios` tools measure.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import { parseRun } from "@glomers/cluster/options";

/** A solution, with its `simulate` flags. */
export interface Subject {
  readonly name: string;
  readonly flags: string;
  /** The arguments for the node program. */
  readonly nodeArguments?: readonly string[];
}

/** Returns the distinct programs that the subjects run. */
export function programsOf(subjects: readonly Subject[]): string[] {
  const programs = subjects.map(({ flags }) =>
    parseRun(flags.split(" ")).program
  );
  return [...new Set(programs)];
}

/**
 * Returns the subjects whose name contains `only`.
 *
 * @throws {UsageError} if no subject matches
 */
export function named<S extends Pick<Subject, "name">>(
  only: string,
  subjects: readonly S[],
): S[] {
  const chosen = subjects.filter(({ name }) => name.includes(only));
  if (chosen.length > 0) return chosen;
  const names = subjects.map(({ name }) => name).join("; ");
  throw new UsageError(
    `--only ${only} matches no solution. The available names are: ${names}`,
  );
}
