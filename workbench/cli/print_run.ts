/**
 * Prints the result of a single run, for `test` and `simulate`.
 *
 * @module
 */
import { basename, dirname } from "node:path";
import { wordOf } from "../../checkers/result.ts";
import { type TestResult } from "../store/test_result.ts";
import { Pages } from "./draw_reports.ts";
import { summarizeRun } from "./run_summary.ts";
import { printResult, type ReportOptions } from "./terminal/output.ts";
import { formatRun, type RunTextOptions } from "./terminal/run_text.ts";

/** The context that a command adds to a run's result. */
export interface RunAdvice extends Pick<RunTextOptions, "hint" | "next"> {
  /** The command that replays the run, for its report. */
  readonly replay?: string;
}

/** Prints a run, and returns its report for the caller to draw. */
export function printRun(
  result: TestResult,
  options: ReportOptions,
  { hint, next, replay }: RunAdvice,
): Pages {
  const { storePath, valid, findings } = result;
  const pages = new Pages();
  const report = options.noReport || storePath === ""
    ? undefined
    : pages.want(storePath, replay);
  const name = storePath === "" ? "run" : basename(dirname(storePath));
  printResult(options, {
    title: `${name}: ${wordOf(valid)}`,
    summary: { ...summarizeRun(result, report), hint, next },
    text: formatRun(result, { verbose: options.verbose, hint, report, next }),
    findings,
  });
  return pages;
}
