/**
 * Implements `fuzz` without `--exhaustive`.
 *
 * @module
 */
import { formatCaveats, mayHaveEffect } from "@glomers/checkers/run";
import {
  fuzz,
  isFailure,
  type SearchSpace,
  Startups,
  Statistics,
} from "@glomers/search/fuzz";
import { unknownAtLimit } from "@glomers/search/pool";
import { type SeedJob } from "@glomers/search";
import { untilInterrupted } from "../../terminal/interruption.ts";
import { formatNotes } from "../../terminal/run_text.ts";
import { row } from "../../terminal/summary.ts";
import { type FuzzOptions } from "./options.ts";
import { type Discovery } from "./report_failure.ts";
import { reportPass } from "./report_pass.ts";
import {
  formatOutcomes,
  gapOf,
  retrySaved,
  type SavedResults,
} from "./retry_saved.ts";
import { readSavedFiles } from "./saved_files.ts";
import { type SearchContext } from "./search_context.ts";
import { SearchProgress } from "./search_progress.ts";
import {
  announceFailure,
  type FailedRun,
  type Shrink,
} from "./shrink_failure.ts";
import { countOf, formatTotals } from "./summary_text.ts";

/** The failed runs that have the same main anomaly. */
interface FailureGroup {
  readonly first: FailedRun;
  /** The time at which the first run failed, in seconds. */
  readonly seconds: number;
  readonly shrink: Shrink;
  count: number;
}

/** Runs the search, prints its result, and returns the exit code. */
export async function searchRandomly(context: SearchContext): Promise<number> {
  const { options } = context;
  const files = readSavedFiles(options);
  await using pool = context.openPool();
  using progress = new SearchProgress(options);
  progress.inform(describeSearch(options, pool.size));
  const statistics = new Statistics(options.space.base);
  const { totals } = statistics;
  const startups = new Startups();
  const groups = new Map<string, FailureGroup>();
  const runner = {
    size: pool.size,
    // Once a run has been valid, reaching a limit of the simulator shows only
    // that a later run was too demanding.
    run: (job: SeedJob) =>
      totals.validRuns > 0 ? unknownAtLimit(pool.run(job)) : pool.run(job),
  };
  const addFailure = async (
    failed: FailedRun,
    note?: string,
  ): Promise<void> => {
    const [kind] = failed.verdict.kinds;
    const group = groups.get(kind);
    if (group !== undefined) group.count++;
    else {
      const { seconds } = progress;
      progress.erase();
      const shrink = await announceFailure(context, failed, seconds, pool);
      if (note !== undefined) progress.inform(`Note: ${note}`);
      groups.set(kind, { first: failed, seconds, shrink, count: 1 });
    }
  };
  const saved = await retrySaved(
    context,
    files,
    pool,
    progress,
  );
  const { outcomes, failures } = saved;
  for (const failed of failures) {
    const outcome = outcomes.find(({ file }) => file === failed.savedAs);
    await addFailure(failed, outcome?.notes[0]);
  }
  const isDecided = failures.length > 0 && !options.keepGoing;
  const results = fuzz(
    spaceOfShard(options),
    runner,
    (number) => !isDecided && progress.allows(number),
  );
  for await (const result of untilInterrupted(results, context.signal)) {
    statistics.add(result);
    const startupNote = startups.add(result);
    if (isFailure(result.verdict)) {
      // The runs that were queued ahead would spend the time for shrinking.
      if (!options.keepGoing) pool.rejectQueued();
      await addFailure(result, startupNote);
      if (!options.keepGoing) break;
    }
    progress.show(
      () =>
        `${countOf(totals.runs, "run")}, ${
          countOf(totals.behaviors, "behavior")
        }`,
      totals.runs,
    );
  }
  progress.erase();
  const { seconds } = progress;
  const summary = summarize(statistics, options.space, seconds, saved);
  if (groups.size > 0) {
    await reportFailures(
      context,
      [...groups.values()],
      summary,
      progress,
    );
    return 1;
  }
  const missingFaults = statistics.missingFaults(options.space.base.nemesis);
  const remark = formatCaveats({ ...totals, missingFaults });
  return await reportPass(
    context,
    {
      ...summary,
      fields: {
        ...summary.fields,
        ...missingFaults.length > 0 && { missingFaults },
      },
    },
    `No failure found in ${countOf(totals.runs, "run")} (${
      seconds.toFixed(1)
    } s)${remark}.`,
    gapOf(outcomes, totals.runs) ?? statistics.gap,
  );
}

/** Describes what a search has covered. */
function summarize(
  { totals, notes: skipped, isTooShort }: Statistics,
  { base }: SearchSpace,
  seconds: number,
  { outcomes, notes: savedNotes }: SavedResults,
): Discovery {
  const notes = [...savedNotes, ...skipped];
  if (
    base.disk &&
    !base.nemesis.some((name) => mayHaveEffect(name, "stops-nodes"))
  ) {
    notes.push(
      "No node was killed, so durability was not tested. Add --nemesis kill.",
    );
  }
  if (
    base.maxFailed !== undefined && base.recoversWithinSeconds === undefined
  ) {
    notes.push(
      "A node that never recovers prevents further kills under --max-failed. " +
        "Add --recovers-within to detect such a node.",
    );
  }
  if (isTooShort) {
    notes.push(
      "This search was too short, because it was still finding new behavior " +
        "at its end. Raise --duration or --runs.",
    );
  }
  const lines = [
    ...formatTotals(totals),
    ...row("saved tests", formatOutcomes(outcomes)),
    ...formatNotes(notes),
  ];
  return {
    text: `\n${lines.join("\n")}`,
    fields: {
      seconds,
      ...totals,
      notes,
      ...outcomes.length > 0 && { savedFailures: outcomes },
    },
  };
}

/** Shrinks, stores and prints the first failure of each kind. */
async function reportFailures(
  context: SearchContext,
  groups: readonly FailureGroup[],
  summary: Discovery,
  progress: SearchProgress,
): Promise<void> {
  const { keepGoing, json, space } = context.options;
  const reports = [];
  if (keepGoing) progress.inform(summary.text);
  for (const { first, seconds, shrink, count } of groups) {
    const [kind] = first.verdict.kinds;
    if (keepGoing) {
      progress.inform(
        `\n== ${kind}: ${countOf(count, "run")}, the first being ${
          first.savedAs ?? `run ${first.number}`
        }`,
      );
    }
    const { stored, text, fields } = await shrink();
    const discovery = {
      text,
      fields: {
        searchSeed: space.base.seed,
        savedFailures: summary.fields.savedFailures,
        runs: first.number,
        seconds,
        ...fields,
      },
    };
    // With `--json`, a single object describes all groups.
    if (!json || !keepGoing) await stored.print(discovery);
    const group = {
      kind,
      count,
      firstRun: first.number,
      replay: stored.replay,
    };
    reports.push({ stored, discovery, group });
  }
  if (!keepGoing) return;
  const failureGroups = reports.map(({ group }) => group);
  if (json) {
    const [{ stored, discovery: { text, fields } }] = reports;
    const { runs, seconds } = summary.fields;
    await stored.print({
      text,
      fields: { ...fields, runs, seconds, failureGroups },
    });
  } else {
    const counts = failureGroups.map(({ kind, count }) =>
      `${kind} (${countOf(count, "run")})`
    );
    progress.inform(
      `\nFound ${countOf(counts.length, "kind")} of failure: ${
        counts.join(", ")
      }.`,
    );
  }
}

/** Gives each shard its own stream of runs. */
function spaceOfShard({ space, shard }: FuzzOptions): SearchSpace {
  if (shard === undefined) return space;
  const seed = `${space.base.seed}/shard-${shard.index}`;
  return { ...space, base: { ...space.base, seed } };
}

function describeSearch(
  { space, duration, maxRuns, shard }: FuzzOptions,
  cores: number,
): string {
  const limits = [
    ...duration < Infinity ? [`${duration} s`] : [],
    ...maxRuns < Infinity ? [countOf(maxRuns, "run")] : [],
  ];
  const part = shard === undefined
    ? ""
    : `, shard ${shard.index} of ${shard.count}`;
  return `seed ${space.base.seed}${part}: fuzzing for up to ${
    limits.join(" or ")
  } on ${countOf(cores, "core")}`;
}
