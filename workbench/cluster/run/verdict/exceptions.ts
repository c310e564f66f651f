/**
 * The check of `--fail-on-exception`.
 *
 * @module
 */
import { type Draft, say } from "@glomers/checkers/findings";
import {
  type CheckResult,
  withStricterFindings,
} from "@glomers/checkers/history";
import {
  countUncaught,
  describeException,
  type LoggedProblem,
} from "@glomers/checkers/run";
import { type RunOptions } from "../../options/run_options.ts";

/** Returns an invalid result if uncaught exceptions fail the run, or none. */
export function checkExceptions(
  { failOnException }: RunOptions,
  logged: readonly LoggedProblem[] = [],
): CheckResult[] {
  const { uncaughtExceptions: count } = countUncaught(logged);
  if (!failOnException || count === undefined) return [];
  return [withStricterFindings({ valid: true }, "uncaught exceptions", {
    type: "exception",
    count,
    drafts: logged.filter(({ isUncaught }) => isUncaught).map(draftOf),
  })];
}

function draftOf(problem: LoggedProblem): Draft {
  const { occurrences, location, excerpt } = problem;
  const node = occurrences.at(0)?.node ?? "A node";
  const text = `${node} threw ${describeException(problem)}`;
  return {
    type: "exception",
    headline: say`${text}`,
    remarks: [
      say`An uncaught exception fails this run, although Maelstrom ignores it.`,
    ],
    ...location && { location },
    details: [text, excerpt],
  };
}
