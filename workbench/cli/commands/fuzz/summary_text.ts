/**
 * Describes what a search has covered.
 *
 * @module
 */
import { countOf } from "@glomers/common";
import { plain } from "@glomers/checkers/findings";
import {
  type Range,
  type SearchLevel,
  type Totals,
} from "@glomers/search/fuzz";
import { describeLongestQueue } from "@glomers/cluster";
import { type Bounds } from "@glomers/cluster/faults";
import { type Verdict } from "@glomers/search";
import { reachRows, row } from "../../terminal/summary.ts";
import { describeApplied, SCRIPTED_KINDS } from "@glomers/checkers/run";

function formatRange([min, max]: Range = [0, 0]): string {
  return min === max ? `${min}` : `${min} to ${max}`;
}

/** Formats the share of the requests that succeeded, overall and by type. */
function formatRequests({ requests }: Totals): string {
  const share = (part: number, total: number) => {
    const percent = Math.floor(100 * part / total);
    return percent === 0 && part > 0 ? "under 1%" : `${percent}%`;
  };
  const types = Object.entries(requests).toSorted(([a], [b]) => a < b ? -1 : 1);
  const total = types.reduce((sum, [, { count }]) => sum + count, 0);
  const ok = types.reduce((sum, [, { okCount }]) => sum + okCount, 0);
  if (total === 0) return "none";
  const byType = types
    .map(([type, { count, okCount }]) => `${type} ${share(okCount, count)}`);
  return `${total.toLocaleString("en")}, of which ${
    share(ok, total)
  } succeeded` +
    (types.length > 1 ? ` (${byType.join(", ")})` : "");
}

/** Formats the totals of a random search as rows of a summary. */
export function formatTotals(totals: Totals, verbose?: boolean): string[] {
  const { runs, validRuns, failedRuns, ranges, runsWith } = totals;
  const steps: Partial<Record<string, number>> = totals.steps;
  const faults = [
    // A node may refuse a removal, so only the requests are known here.
    ...SCRIPTED_KINDS.flatMap(({ step, noun, effect }) =>
      steps[step]
        ? countOf(
          steps[step],
          effect === "removes-members" ? "removal request" : noun,
        )
        : []
    ),
    ...Object.entries(runsWith).map(([name, count]) =>
      `${name} in ${countOf(count, "run")}`
    ),
  ];
  const format = (count: number) => count.toLocaleString("en");
  const inconclusive = runs - validRuns - failedRuns;
  const outcomes = [
    ...failedRuns > 0 ? [`${format(failedRuns)} failed`] : [],
    ...inconclusive > 0 ? [`${format(inconclusive)} could not be checked`] : [],
  ];
  return [
    ...row("runs", [format(runs), ...outcomes].join("; ")),
    ...row("requests", formatRequests(totals)),
    ...row("messages", format(totals.messages)),
    ...reachRows(totals, verbose),
    ...row(
      "nodes",
      `${formatRange(ranges.nodes)}, with ${
        formatRange(ranges.clients)
      } clients`,
    ),
    ...row(
      "load",
      `${formatRange(ranges.rate)} requests per second, for ${
        formatRange(ranges.timeLimit)
      } s`,
    ),
    ...row("latency", `${formatRange(ranges.latency)} ms`),
    ...row("faults", faults.join(", ") || "none"),
    ...row("queues", totals.queues && describeLongestQueue(totals.queues)),
    ...row("checks", describeApplied(totals.appliedChecks)),
    ...row(
      "behaviors",
      `${format(totals.behaviors)}, the newest from run ${
        format(totals.lastNewBehavior)
      }`,
    ),
  ];
}

/** Explains what an unknown verdict means, with one example. */
export function explainUnknown({ findings }: Verdict): string {
  const meaning =
    "An unknown verdict means that a run had no anomaly but proved too little";
  return findings.length === 0
    ? `${meaning}.`
    : `${meaning}, for example:\n  ${plain(findings[0].headline)}`;
}

/** Describes the bounds, as in `at most 1 dropped message, no kills and …`. */
export function formatBounds({ drops, kills, timers }: Bounds): string {
  const limit = (count: number, noun: string) =>
    count === 0 ? `no ${noun}s` : `at most ${countOf(count, noun)}`;
  return `${limit(drops, "dropped message")}, ${limit(kills, "kill")} and ${
    limit(timers, "timer firing")
  }`;
}

/** Describes the schedules that were tried with one number of requests. */
export function formatLevel(
  { requests, schedules, valid, truncated, isFinished }: SearchLevel,
  { steps }: Bounds,
): string {
  const count = countOf(schedules, "schedule");
  const parts = [
    isFinished
      ? `${schedules === 1 ? "the only schedule" : `all ${count}`}`
      : `stopped after ${count}, with more remaining`,
  ];
  if (truncated > 0) {
    parts.push(
      `${
        truncated.toLocaleString("en")
      } reached --max-steps ${steps}, and only one order of their later events was tried`,
    );
  }
  if (valid < schedules) {
    parts.push(
      `${(schedules - valid).toLocaleString("en")} had an unknown verdict`,
    );
  }
  return `${countOf(requests, "request")}: ${parts.join("; ")}`;
}
