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

/** The reason why a search has checked too little, with an example run. */
interface Gap {
  readonly reason: string;
  readonly example?: Verdict;
}

/**
 * Prints what a search has covered, and returns the exit code.
 *
 * @param headline the last line, unless the search has a gap
 */
export function reportPass(
  { options, signal }: SearchContext,
  { text, fields }: Discovery,
  headline: string,
  gap: Gap | undefined,
): number {
  const { seed } = options.space.base;
  const valid = gap === undefined && !signal.aborted ? true : "unknown";
  const example = gap?.example;
  const paragraphs = gap === undefined ? [headline] : [
    ...example?.findings.length
      ? formatFindings(example.findings, options)
      : example?.explanation ?? [],
    `Unknown: ${gap.reason}, so the search has checked too little.`,
  ];
  printResult(options, {
    title: "fuzz",
    summary: {
      valid,
      findings: example?.explanation ?? [],
      seed,
      interrupted: signal.aborted || undefined,
      ...fields,
    },
    text: [text, signal.aborted && "The search was interrupted.", ...paragraphs]
      .filter(Boolean).join("\n\n"),
    findings: example?.findings,
  });
  return exitCode({ valid });
}
