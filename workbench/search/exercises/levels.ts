/**
 * The outcomes of a check at the two levels of passing, and the words in which
 * the command line and the lab report them.
 *
 * @module
 */
import { plain } from "@glomers/checkers/findings";
import { type Figures, type Stage } from "@glomers/exercises";
import { type Verdict } from "../verdict.ts";
import { flyIoFlags } from "./fly_io.ts";
import { FIGURE_TITLES, formatFigure } from "./stage_figures.ts";

/** A level of passing: the stage's own check, or fly.io's easier test. */
export type Level = "strict" | "fly.io";

/** The result at one level. Its reason consists of whole sentences. */
export type Outcome =
  | { readonly status: "passed"; readonly reason?: string }
  | { readonly status: "failed" | "not decided"; readonly reason: string };

/** The outcomes of the levels that were tried. */
export type Outcomes = Readonly<Partial<Record<Level, Outcome>>>;

const TITLES: Readonly<Record<Level, string>> = {
  "strict": "Our strict check",
  "fly.io": "fly.io's test",
};

export const PASSED: Outcome = { status: "passed" };

const asSentence = (text: string): string =>
  /[.!?]$/.test(text) ? text : `${text}.`;

export const failed = (reason: string): Outcome => ({
  status: "failed",
  reason: asSentence(reason),
});

export const undecided = (reason: string): Outcome => ({
  status: "not decided",
  reason: asSentence(reason),
});

/** Returns the highest level that a check has established, if any. */
export function levelOf(outcomes: Outcomes): Level | undefined {
  return (["strict", "fly.io"] as const)
    .find((level) => outcomes[level]?.status === "passed");
}

/** Checks whether fly.io's test is still due, as it is after a strict failure. */
export function needsFlyIoTest(stage: Stage, outcomes: Outcomes): boolean {
  return outcomes.strict?.status === "failed" &&
    outcomes["fly.io"] === undefined && flyIoFlags(stage) !== undefined;
}

/** Returns a sentence with the outcome of each level, and then its reason, if any. */
export function describeLevels(stage: Stage, outcomes: Outcomes): string[][] {
  return (["strict", "fly.io"] as const).map((level) => {
    const { status, reason } = outcomes[level] ??
      undecided(whyNotRun(stage, level, outcomes));
    return [`${TITLES[level]}: ${status}.`, reason ?? []].flat();
  });
}

function whyNotRun(stage: Stage, level: Level, { strict }: Outcomes): string {
  if (level === "strict") return "Only fly.io's test was requested";
  if (flyIoFlags(stage) === undefined) return "This stage is not on fly.io";
  return strict?.status === "passed"
    ? "It was not run, because the strict check passed"
    : "It was not run, for the same reason";
}

type RunReport = Pick<Verdict, "findings" | "explanation" | "notes">;

/** Returns a sentence that says what went wrong in a run. */
export function problemOf({ findings, explanation, notes }: RunReport): string {
  const [text = "Maelstrom would not accept one of the runs"] = [
    ...findings.map(({ headline }) => plain(headline)),
    ...explanation,
    ...notes ?? [],
  ];
  return asSentence(text.split("\n", 1)[0]);
}

/**
 * Returns the outcome of a run of fly.io's test that did not pass.
 *
 * @param remark a sentence to add if the run is invalid
 */
export function flyIoFailure(
  run: RunReport & Pick<Verdict, "asMaelstrom">,
  remark: string,
): Outcome {
  const problem = problemOf(run);
  // A run without Maelstrom's verdict has reached a limit of the simulator.
  if (run.asMaelstrom === undefined) {
    return undecided(`A run could not finish. ${problem}`);
  }
  return run.asMaelstrom.valid === false
    ? failed(`${problem} ${remark}`)
    : undecided(`A run has no verdict under Maelstrom's rules. ${problem}`);
}

/**
 * Returns a sentence for each figure that has missed its limit.
 *
 * @param isLowerBound whether the run ended before its figures were final
 */
export function describeExcess(
  { benchmark: { limits = {} } }: Stage,
  figures: Partial<Figures>,
  exceeded: readonly (keyof Figures)[],
  isLowerBound: boolean = false,
): string {
  return exceeded.map((name) => {
    const [value, limit] = [figures, limits]
      .map((values) => formatFigure(name, values[name]!));
    const subject = (name === "msgsPerOp" ? "number of " : "") +
      FIGURE_TITLES[name];
    const bound = isLowerBound ? "at least " : "";
    return `The ${subject} is too high: it is ${bound}${value}, and must stay below ${limit}.`;
  }).join(" ");
}
