/**
 * Prints the result of a search that found no failure.
 *
 * @module
 */
import { formatFindings } from "@glomers/checkers/findings";
import { exitCode } from "../../exit_code.ts";
import { type Verdict } from "@glomers/search";
import { printResult } from "../../terminal/output.ts";
import { type Discovery } from "./report_failure.ts";
import { type SearchContext } from "./search_context.ts";

/**
 * Prints what a search has covered, and returns the exit code. A search without
 * a single valid run has checked nothing, so its verdict is unknown.
 *
 * @param headline the last line if some runs were valid
 * @param example the verdict to explain if no run was valid
 */
export function reportPass(
  { options }: SearchContext,
  { text, fields }: Discovery,
  headline: string,
  example: Verdict | undefined,
): number {
  const { seed } = options.space.base;
  const valid = example === undefined ? true : "unknown";
  const paragraphs = example === undefined ? [headline] : [
    ...example.findings.length > 0
      ? formatFindings(example.findings, options)
      : example.explanation,
    "Unknown: no run was valid, so the search has checked nothing.",
  ];
  printResult(options, {
    title: "fuzz",
    summary: {
      valid,
      findings: example?.explanation ?? [],
      seed,
      ...fields,
    },
    text: [text, ...paragraphs].filter(Boolean).join("\n\n"),
    findings: example?.findings,
  });
  return exitCode({ valid });
}
