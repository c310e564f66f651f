/**
 * Implements `fuzz --exhaustive`.
 *
 * @module
 */
import { ReachCounter } from "@glomers/search/reach";
import { reachRows } from "../../terminal/summary.ts";
import { numberedNodeIds, type SimulatedRun } from "@glomers/cluster/options";
import { ExhaustiveSearch, type SearchSpace } from "@glomers/search/fuzz";
import { loadWorkload } from "@glomers/cluster/user-modules";
import { replayIntoStore } from "../../store_failure.ts";
import { type FuzzOptions } from "./options.ts";
import { abortedFailure, storedFailure } from "./report_failure.ts";
import { reportPass } from "./report_pass.ts";
import { type SearchContext } from "./search_context.ts";
import { SearchProgress } from "./search_progress.ts";
import { explainUnknown, formatBounds, formatLevel } from "./summary_text.ts";
import {
  addApplied,
  type AppliedChecks,
  describeApplied,
  formatCaveats,
} from "@glomers/checkers/run";
import { untilInterrupted } from "@glomers/search";
import { countOf } from "@glomers/common";

const DEFAULT_NODES = 2;
/** Two clients per node let a node handle concurrent requests. */
const DEFAULT_CLIENTS_PER_NODE = 2;

/** Returns the run whose schedules are searched. It has no random faults. */
function runOf(
  { base, fixed, clientsPerNode = DEFAULT_CLIENTS_PER_NODE }: SearchSpace,
): SimulatedRun {
  const nodeIds = fixed.includes("nodeIds")
    ? base.nodeIds
    : numberedNodeIds(DEFAULT_NODES);
  return {
    ...base,
    nodeIds,
    concurrency: fixed.includes("concurrency")
      ? base.concurrency
      : clientsPerNode * nodeIds.length,
    // A sync that takes time would use up a timer firing.
    diskLatencyMs: base.disk && !fixed.includes("diskLatencyMs")
      ? 0
      : base.diskLatencyMs,
    nemesis: [],
    pLoss: 0,
  };
}

/** Runs the search, prints its result, and returns the exit code. */
export async function searchExhaustively(
  context: SearchContext,
  { bounds, warmUp }: NonNullable<FuzzOptions["exhaustive"]>,
): Promise<number> {
  const { options } = context;
  const run = runOf(options.space);
  const workload = await loadWorkload(run.workload);
  const search = new ExhaustiveSearch({ run, workload, bounds, warmUp });
  const { levels } = search;
  const total = (count: "schedules" | "valid" | "truncated") =>
    levels.reduce((sum, level) => sum + level[count], 0);
  await using pool = context.openPool();
  using progress = new SearchProgress(options);
  const scope = `on ${countOf(run.nodeIds.length, "node")}, with ${
    formatBounds(bounds)
  }`;
  progress.inform(
    `seed ${run.seed}: trying every schedule of up to ${
      countOf(bounds.requests, "request")
    } ${scope}`,
  );
  let runs = 0;
  let appliedChecks: AppliedChecks | undefined;
  let uncaughtExceptions = 0;
  const reach = new ReachCounter();
  const isStopped = () => !progress.allows(runs + 1);
  for await (
    const [, verdict] of untilInterrupted(
      search.run(pool, isStopped),
      context.signal,
    )
  ) {
    runs++;
    reach.add(verdict.reach);
    appliedChecks = addApplied(appliedChecks, verdict.appliedChecks);
    uncaughtExceptions += verdict.uncaughtExceptions ?? 0;
    progress.show(
      () =>
        `${countOf(total("schedules"), "schedule")}, now with ${
          countOf(levels.length, "request")
        }`,
      runs,
    );
  }
  progress.erase();
  const { failure } = search;
  const { seconds } = progress;
  const isFinished = levels.every((level) => level.isFinished);
  const isComplete = isFinished && total("truncated") === 0;
  const fields = {
    seconds,
    runs,
    bounds,
    levels,
    complete: isComplete,
    appliedChecks,
    ...reach.totals,
    ...uncaughtExceptions > 0 && { uncaughtExceptions },
  };
  if (failure === undefined) {
    const count = countOf(total("schedules"), "schedule");
    const time = `(${seconds.toFixed(1)} s)`;
    const lines = levels.map((level) => formatLevel(level, bounds));
    lines.push(...reachRows(fields, context.options.verbose));
    if (appliedChecks) {
      lines.push(`In all schedules, ${describeApplied(appliedChecks)}.`);
    }
    if (search.firstUnknown !== undefined) {
      lines.push(explainUnknown(search.firstUnknown.verdict));
    }
    const advice = isFinished
      ? "Raise --max-steps"
      : "Allow more time or runs, or lower the bounds";
    return await reportPass(
      context,
      {
        text: `\n${lines.join("\n")}`,
        fields,
      },
      isComplete
        ? `No failure found in all ${count} ${scope} ${time}${
          formatCaveats(fields)
        }.`
        : `No failure found in ${count} ${time}, but the search is incomplete. ${advice}.`,
      total("valid") === 0 && search.firstUnknown !== undefined
        ? {
          reason: "no schedule was valid",
          example: search.firstUnknown,
        }
        : undefined,
    );
  }
  const { schedule = [] } = failure.run;
  const { steps } = failure.verdict.exploration ?? {};
  if (steps === undefined) {
    const text =
      `\nA run whose schedule begins with ${schedule.join()} was aborted.`;
    await abortedFailure(context, failure.verdict).print({ text, fields });
    return 1;
  }
  const heading = isFinished
    ? "The shortest failing schedule with the fewest requests has"
    : "The search was stopped early. The shortest failing schedule so far has";
  const lines = [
    `\n${heading} ${countOf(steps.length, "step")}:`,
    ...steps.map((text, i) => `${`${i + 1}`.padStart(4)}. ${text}`),
    "After these steps, timers fire and messages arrive as usual.",
  ];
  const stored = await replayIntoStore(failure, context.openPool);
  await storedFailure(context, failure, stored).print({
    text: lines.join("\n"),
    fields: { ...fields, schedule },
  });
  return 1;
}
