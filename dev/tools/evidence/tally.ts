/**
 * Verifies simulated runs and counts the statements that were verified.
 *
 * @module
 */
import {
  type CompletedRun,
  type RunCase,
  sequentialRunner,
} from "@glomers/test-support/runs";
import { findingsIn, verifyOutcome } from "../../tests/evidence/outcome.ts";
import {
  formatProblem,
  type Problem,
  verifyBackbone,
  verifyExplanation,
} from "@glomers/test-support/evidence";
import { type Finding } from "@glomers/checkers/findings";
import { damageOf, type Explanation } from "@glomers/analysis/explanation";
import { isAboutQueues } from "@glomers/cluster";
import { explainFailure } from "@glomers/search/explain";
import { type Seeds } from "@glomers/search";

/** The number of problems that are printed for each run. */
const MAX_PROBLEMS = 3;

/** A runner that declines the optional replays of an explanation. */
const NO_REPLAYS: Seeds = { async *all() {} };

/** The totals of some runs. */
export interface Tally {
  runs: number;
  findings: number;
  causes: number;
  steps: number;
  facts: number;
  faults: number;
  marks: number;
  paths: number;
  /** A description of each run that has problems. */
  readonly failures: string[];
}

export function emptyTally(): Tally {
  return {
    runs: 0,
    findings: 0,
    causes: 0,
    steps: 0,
    facts: 0,
    faults: 0,
    marks: 0,
    paths: 0,
    failures: [],
  };
}

/** Returns the tally of a run that lacks the expected outcome. */
export function failedTally(title: string, ...lines: string[]): Tally {
  const failures = [[`# ${title}`, ...lines].join("\n  ")];
  return { ...emptyTally(), runs: 1, failures };
}

export function addTally(total: Tally, part: Tally): void {
  total.runs += part.runs;
  total.findings += part.findings;
  total.causes += part.causes;
  total.steps += part.steps;
  total.facts += part.facts;
  total.faults += part.faults;
  total.paths += part.paths;
  total.marks += part.marks;
  total.failures.push(...part.failures);
}

/**
 * Simulates a case and verifies its findings.
 *
 * @param faults flags that take precedence over those of the case
 */
export async function verifyRun(
  subject: RunCase,
  seed: string,
  faults: string = "",
): Promise<Tally> {
  const outcome = await subject.run(seed, faults);
  const run = { program: "node.ts", ...outcome.options };
  const runner = sequentialRunner(await subject.load());
  const title = `${subject.name} --seed ${seed} ${faults}`;
  if (outcome.result.valid !== false) return verifyExplained(title, outcome);
  const verdict = await runner.run({ run, want: "events" });
  if (verdict.events === undefined) {
    // The run exceeds the limit of a recording, so it has only findings.
    return tallyOf(title, findingsIn(outcome), verifyOutcome(outcome));
  }
  const { explanation } = await explainFailure({ run, verdict }, NO_REPLAYS, {
    isMinimal: false,
    record: () => Promise.resolve(verdict),
  });
  return verifyExplained(title, outcome, explanation);
}

/** Verifies the findings of a run, and the explanation that a failure must have. */
export function verifyExplained(
  title: string,
  outcome: CompletedRun,
  explanation?: Explanation,
): Tally {
  const { history, events } = outcome;
  const findings = findingsIn(outcome);
  // An overload consists of too many messages for a path.
  const needsPath = outcome.result.valid === false &&
    !findings.slice(0, 1).some(isAboutQueues);
  if (needsPath && !explanation?.timeline.length) {
    return failedTally(title, "The failure has no path.");
  }
  if (explanation === undefined) {
    return tallyOf(title, findings, verifyOutcome(outcome));
  }
  return {
    ...tallyOf(title, findings, [
      ...verifyOutcome(outcome),
      ...verifyExplanation(explanation, history, events),
      ...verifyBackbone(explanation, findings[0], history, events),
    ]),
    paths: 1,
    faults: explanation.faults.length,
    marks: damageOf(explanation) ? 1 : 0,
  };
}

/** Counts the statements and problems of one run. */
export function tallyOf(
  title: string,
  findings: readonly Finding[],
  problems: readonly Problem[],
): Tally {
  const causes = findings.flatMap(({ cause }) => cause ?? []);
  const steps = findings.flatMap((finding) => finding.steps);
  const failure = [
    `# ${title}`,
    ...problems.slice(0, MAX_PROBLEMS).map(formatProblem),
  ];
  return {
    ...emptyTally(),
    runs: 1,
    findings: findings.length,
    causes: causes.length,
    steps: steps.length,
    facts: [...findings, ...causes, ...steps]
      .flatMap(({ facts = [] }) => facts).length,
    failures: problems.length === 0 ? [] : [failure.join("\n  ")],
  };
}
