/**
 * Defines `Subject`, which describes a solution that the `soak`, `limits` and
 * `scenarios` tools run.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import { parseRun } from "@glomers/cluster/options";

/** A solution, with its `simulate` flags and the faults that it tolerates. */
export interface Subject {
  readonly name: string;
  readonly flags: string;
  /**
   * The time after the last fault within which every node must serve clients
   * again, in seconds.
   */
  readonly recoversWithin?: number;
  /** The faults that the solution does not tolerate. */
  readonly except?: readonly string[];
  /** Whether the solution supports membership changes. @default false */
  readonly hasMembers?: boolean;
  /** The names of the fault mixes to run. @default all */
  readonly mixes?: readonly string[];
  /**
   * How often the solution runs. With a value of n, it gets a seed only in
   * every nth round of the soak, which saves time on slow runs.
   *
   * @default 1
   */
  readonly every?: number;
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
export function named<S extends Subject>(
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
