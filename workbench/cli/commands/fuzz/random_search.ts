/**
 * Implements `fuzz` without `--exhaustive`.
 *
 * @module
 */
import {
  Fuzzer,
  type FuzzResult,
  isFailure,
  minimize,
  operationsIn,
  type SearchSpace,
  Statistics,
} from "@glomers/search/fuzz";
import { ignoringLimits, unknownAtLimit } from "@glomers/search/pool";
import { type SeedJob, type SeedRunner, type Verdict } from "@glomers/search";
import { formatNotes } from "../../terminal/run_text.ts";
import { formatFaults } from "./failure_text.ts";
import { type FuzzOptions } from "./options.ts";
import {
  type Discovery,
  reportAborted,
  reportFailure,
} from "./report_failure.ts";
import { reportPass } from "./report_pass.ts";
import { type SearchContext } from "./search_context.ts";
import { SearchProgress } from "./search_progress.ts";
import { countOf, formatTotals } from "./summary_text.ts";

/** Runs the search, prints its result, and returns the exit code. */
export async function searchRandomly(context: SearchContext): Promise<number> {
  const { options } = context;
  const { base } = options.space;
  await using pool = context.openPool();
  using progress = new SearchProgress(options);
  progress.say(describeSearch(options, pool.size));
  const statistics = new Statistics();
  const { totals } = statistics;
  let unknown: Verdict | undefined;
  const fuzzer = new Fuzzer(spaceOfShard(options));
  const runner = {
    size: pool.size,
    // Once a run has been valid, reaching a limit of the simulator shows only
    // that a later run was too demanding.
    run: (job: SeedJob) =>
      totals.validRuns > 0 ? unknownAtLimit(pool.run(job)) : pool.run(job),
  };
  for await (const result of fuzzer.run(runner, progress.allows)) {
    const { verdict } = result;
    statistics.add(result);
    if (isFailure(verdict)) {
      await showFailure(context, result, pool, progress);
      return 1;
    }
    if (verdict.valid !== true) unknown ??= verdict;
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
  const checksLiveness = base.recoversWithin !== undefined ||
    base.availability !== undefined;
  const { notes } = statistics;
  const lines = [
    ...formatTotals(totals, checksLiveness),
    ...formatNotes(notes),
  ];
  return reportPass(
    context,
    { text: `\n${lines.join("\n")}`, fields: { seconds, ...totals, notes } },
    `Valid: no failure in ${countOf(totals.runs, "run")} (${
      seconds.toFixed(1)
    } s).`,
    totals.validRuns === 0 ? unknown : undefined,
  );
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

async function showFailure(
  context: SearchContext,
  { number, job, verdict }: FuzzResult,
  pool: SeedRunner,
  progress: SearchProgress,
): Promise<void> {
  const { options } = context;
  const { seconds } = progress;
  const fields = { searchSeed: options.space.base.seed, runs: number, seconds };
  progress.say(
    `Run ${number.toLocaleString("en")} failed after ${seconds.toFixed(1)} s: ${
      verdict.kinds.join(", ")
    }`,
  );
  if (verdict.adversary === undefined) {
    return reportAborted(context, verdict, {
      text: "\nThe run was aborted, so it cannot be shrunk.",
      fields,
    });
  }
  const { space, shrinkTime } = options;
  const elapsed = () => {
    progress.show(() => `shrinking the run, for up to ${shrinkTime} s`);
    return shrinkTime === 0 ? 1 : (progress.seconds - seconds) / shrinkTime;
  };
  const smallest = await minimize(
    space,
    job,
    verdict,
    ignoringLimits(pool),
    elapsed,
  );
  progress.erase();
  const steps = smallest.run.faultScript?.steps ?? [];
  const before = {
    operations: operationsIn(verdict),
    steps: verdict.adversary.steps.length,
  };
  const after = { operations: smallest.operations, steps: steps.length };
  const size = ({ operations, steps }: typeof before) =>
    `${countOf(operations, "operation")} and ${countOf(steps, "fault step")}`;
  const change = size(before) === size(after)
    ? `The run has ${size(after)}`
    : `Shrunk from ${size(before)} to ${size(after)}`;
  const lines = [
    `\n${change} on ${countOf(smallest.run.nodeIds.length, "node")}${
      steps.length > 0 ? ":" : "."
    }`,
    ...formatFaults(smallest, options.verbose),
  ];
  const discovery: Discovery = {
    text: lines.join("\n"),
    fields: { ...fields, before, after },
  };
  await reportFailure(context, smallest, discovery);
}
