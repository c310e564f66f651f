/**
 * The data that the mutation tester exchanges with its test processes.
 *
 * @module
 */

/** A test of a bare `deno test`. */
export interface TestCase {
  readonly file: string;
  readonly name: string;
  /**
   * How often the test passes a mutated place when no mutant is active. Unlike
   * a duration, this measure of work does not depend on the machine's load.
   */
  readonly steps: number;
  /** The time that the test took without a mutant, in ms. */
  readonly duration: number;
}

/** The job of one test process. */
export type Plan =
  | { readonly kind: "cover"; readonly files: readonly string[] }
  | {
    readonly kind: "kill";
    readonly mutant: string;
    readonly tests: readonly TestCase[];
  };

/** The IDs of the mutants that are reached while modules load and in tests. */
export interface Coverage {
  readonly atLoad: readonly string[];
  readonly tests: (TestCase & { mutants: string[] })[];
}

/** The file to which a process writes its {@linkcode Coverage}. */
export const COVERAGE_FILE = "coverage.json";

/** The exit code of a process in which a test would not end. */
export const ENDLESS = 3;
