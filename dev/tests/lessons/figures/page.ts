/** The format in which this folder accounts for the figures on a page. */
import { type Claim } from "@glomers/lessons";
import { type LessonRun } from "../lesson_run.ts";
import { type Account, type Quote, quote } from "../page_check.ts";

interface Page extends Pick<Account, "general"> {
  /**
   * Returns what the page states about runs.
   *
   * @param runs the runs of the page's step
   * @param runOf returns a run of another step. Both are numbered from 1.
   */
  quotes(
    runs: readonly LessonRun[],
    runOf: (step: number, run: number) => Promise<LessonRun>,
  ): Quote[] | Promise<Quote[]>;
}

/** The pages of a lesson, by the ID of their step. */
export type Pages = Readonly<Record<string, Page>>;

/** Returns the phrases in which any page may state the settings of a run. */
export function settingsOf(run: LessonRun, claim: Claim): Quote[] {
  const { nodeIds, concurrency, latencyMs, pLoss, rate } = run.options;
  const partitions = claim.trial.includes("partitions")
    ? run.document.faults
    : [];
  return [
    quote`${nodeIds.length} nodes`,
    quote`${concurrency} clients`,
    quote`${concurrency} concurrent clients`,
    quote`${latencyMs} ms latency`,
    quote`${latencyMs} ms of latency`,
    quote`${latencyMs} latency`,
    quote`${pLoss}% of messages`,
    quote`${rate} IDs per second`,
    quote`${partitions.length} short partitions`,
    ..."valid" in claim
      ? [quote`${claim.valid} runs`, quote`${claim.valid} random runs`]
      : [],
  ];
}

/** Rounds a value up to a multiple of `step`, for a figure that is a bound. */
export const roundUp = (value: number, step: number): number =>
  Math.ceil(value / step) * step;

/** Formats nodes as the pages do, as in "n0, n1 and n3". */
export const listOf = (nodes: readonly string[]): string =>
  new Intl.ListFormat("en-GB").format(nodes.toSorted());
