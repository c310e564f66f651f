/**
 * Prints the result of a search that found no failure.
 *
 * @module
 */
import { withUncaught } from "@glomers/checkers/run";
import { formatFindings } from "@glomers/checkers/findings";
import { commandFor, type SimulatedRun } from "@glomers/cluster/options";
import { replayIntoStore } from "../../store_failure.ts";
import { exitCode } from "../../exit_code.ts";
import { type Verdict } from "@glomers/search";
import { printResult } from "../../terminal/output.ts";
import { abortedFailure, type Discovery } from "./report_failure.ts";
import { type SearchContext } from "./search_context.ts";
import { formatGap } from "@glomers/search/random-search";

/** The reason why a search has checked too little, with an example run. */
interface Gap {
  readonly reason: string;
  readonly example?: { readonly verdict: Verdict; readonly run?: SimulatedRun };
}

/**
 * Stores the example of a gap, and returns the command that repeats it. Only this
 * replay examines the nodes, so its verdict also says where they wait.
 */
async function storeExample(
  context: SearchContext,
  gap: Gap | undefined,
): Promise<{ replay?: string; advice?: string; diagnosed?: Verdict }> {
  if (gap?.example?.run === undefined || context.signal.aborted) return {};
  const { run, verdict } = gap.example;
  const isRepeatable = verdict.adversary ?? verdict.exploration;
  if (!isRepeatable) return abortedFailure(context, verdict);
  const stored = await replayIntoStore({ run, verdict }, context.openPool);
  return {
    replay: commandFor(stored.run),
    advice: stored.advice,
    diagnosed: stored.result && stored.verdict,
  };
}

/**
 * Prints what a search has covered, and returns the exit code.
 *
 * @param headline the last line, unless the search has a gap
 */
export async function reportPass(
  context: SearchContext,
  { text, fields }: Discovery,
  headline: string,
  gap: Gap | undefined,
): Promise<number> {
  const { options, signal } = context;
  const { seed } = options.space.base;
  const valid = gap === undefined && !signal.aborted ? true : "unknown";
  const { replay, advice, diagnosed } = await storeExample(context, gap);
  const example = diagnosed ?? gap?.example?.verdict;
  const paragraphs = gap === undefined ? [withUncaught(headline, fields)] : [
    ...example?.findings.length
      ? formatFindings(example.findings, options)
      : example?.explanation ?? [],
    ...example?.replyNotes ?? [],
    advice,
    withUncaught(
      formatGap(gap.reason),
      fields,
    ) +
    (replay === undefined ? "" : `\nreplay one:  ${replay}`),
  ];
  printResult(options, {
    title: "fuzz",
    summary: {
      valid,
      findings: example?.explanation ?? [],
      seed,
      reason: gap?.reason,
      replay,
      interrupted: signal.aborted || undefined,
      ...fields,
    },
    text: [text, signal.aborted && "The search was interrupted.", ...paragraphs]
      .filter(Boolean).join("\n\n"),
    findings: example?.findings,
  });
  return exitCode({ valid });
}
