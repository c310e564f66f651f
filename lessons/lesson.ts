/**
 * Defines the structure of a lesson: a series of steps from a naive program to
 * our solution. Each step has a program, a page of text, and claims about the
 * program, which dev/tests/lessons/lessons_test.ts verifies.
 *
 * @module
 */

/** A theme that recurs in the lessons, as described in README.md. */
type Theme = "consistency models" | "partial failures" | "latencies";

export interface Lesson {
  /** The name of the lesson's folder, such as `broadcast`. */
  readonly id: string;
  /** The number of the challenge, such as `3`. Numbers 1 to 6 are fly.io's. */
  readonly challenge: string;
  readonly title: string;
  readonly themes: readonly Theme[];
  /** A one-sentence summary of what the lesson teaches. */
  readonly summary: string;
  /** The trade-off that the solution makes, especially during a partition. */
  readonly tradeOff: string;
  readonly steps: readonly LessonStep[];
  /** The exercise that follows the last step. */
  readonly exercise: Exercise;
}

/** An incomplete starter program for the learner to finish. */
interface Exercise {
  /** The program's path, relative to the project root. */
  readonly program: string;
  /** The challenge stage that checks the program, such as `3c`. */
  readonly challenge: string;
}

export interface LessonStep {
  /** The base name of the step's files, such as `1_tell_all`. */
  readonly id: string;
  readonly title: string;
  /** The program's path, relative to the project root. */
  readonly program: string;
  /** The page's path, relative to the project root. */
  readonly text: string;
  readonly claims: readonly Claim[];
}

/** Performance figures of a run. Times are in ms. */
export interface Figures {
  /** The number of messages between servers per operation. */
  readonly msgsPerOp?: number;
  /**
   * The median stable latency if the workload measures it, or else the median
   * latency of successful operations.
   */
  readonly median?: number;
  /** The maximum of the same latency. */
  readonly max?: number;
}

/**
 * A run that a step describes, together with its expected result. The page
 * calls the first claim "run 1".
 */
export type Claim =
  & {
    /** A short label for the scenario that does not reveal the result. */
    readonly trial: string;
    /** The result, as a short sentence. */
    readonly title: string;
    /** The path of a program to run instead of the step's program. */
    readonly program?: string;
    /** The flags for `simulate`, except for the program and the seed. */
    readonly flags: string;
    /** Faults at fixed times, in addition to any that the flags specify. */
    readonly faults?: FaultScript;
    /** The seed of a failing run, or the prefix of the seeds of valid runs. */
    readonly seed: string;
    /** Exclusive upper bounds for the figures of the displayed run. */
    readonly below?: Figures;
    /** Exclusive lower bounds for the figures of the displayed run. */
    readonly above?: Figures;
  }
  & (Fails | Passes);

/** The content of a file for `--fault-script`. */
export interface FaultScript {
  /** The file's path, relative to the project root. */
  readonly file: string;
  readonly steps: readonly FaultStep[];
}

/** A fault or its repair, `at` ms after the start of the run. */
export type FaultStep =
  & { readonly at: number }
  & (
    | { readonly do: "cut" | "heal"; readonly link: readonly [string, string] }
    | { readonly do: "kill" | "start"; readonly node: string }
  );

/** The expectation that the run is invalid. */
interface Fails {
  /** The name of the anomaly in the verdict. */
  readonly fails: string;
}

/** The expectation that the seeds `SEED/1` to `SEED/N` give valid runs. */
interface Passes {
  /** The number of seeds, N. */
  readonly valid: number;
}

/** Returns the seed of the run that is displayed for a claim. */
export const seedOf = (claim: Claim): string =>
  "fails" in claim ? claim.seed : `${claim.seed}/1`;

/** Returns the arguments for `simulate` that reproduce a claim's run. */
export const claimArguments = (step: LessonStep, claim: Claim): string[] => [
  "--program",
  claim.program ?? step.program,
  "--seed",
  seedOf(claim),
  ...claim.faults ? ["--fault-script", claim.faults.file] : [],
  ...claim.flags.split(" "), // Last, because they may end in `-- ARGS`.
];

/**
 * Fills in the paths of each step's program and page from the step's ID. A step
 * can override the program, as the last step does to use our solution.
 */
export const stepsIn = (
  folder: string,
  steps:
    readonly (Omit<LessonStep, "program" | "text"> & Partial<LessonStep>)[],
): LessonStep[] =>
  steps.map((step) => ({
    program: `lessons/${folder}/${step.id}.ts`,
    text: `lessons/${folder}/${step.id}.md`,
    ...step,
  }));
