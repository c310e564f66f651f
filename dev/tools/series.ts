/**
 * The driver of the tools that search the solutions for failures under many
 * settings: `soak`, `limits` and `ladder`.
 *
 * @module
 */
import { runCommand } from "@glomers/cli";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Command, usage } from "@glomers/flags/command";
import { type SeedJob, type Seeds, type Verdict } from "@glomers/search";
import { SeedPool, type SeedPoolOptions } from "@glomers/search/pool";

type Result = readonly [run: SimulatedRun, verdict: Verdict];

/** The runs of one setting, which differ only in their seeds. */
export class Series {
  /** The finished runs, in the order of their seeds. */
  readonly results: Result[] = [];

  /** @param base the prefix of the seeds `base/1`, `base/2` and so on */
  constructor(readonly job: SeedJob, readonly base: string) {}

  withVerdict(valid: Verdict["valid"]): Result[] {
    return this.results.filter(([, verdict]) => verdict.valid === valid);
  }
}

interface SeriesOptions {
  /** The number of seeds per series, including those of earlier calls. */
  readonly seeds: number;
  /** The number of failures after which a series starts no more runs. */
  readonly maxFailures?: number;
  /** Called after each run. */
  readonly ended?: (valid: Verdict["valid"]) => void;
}

/** Runs the remaining seeds of each series, and adds the results to it. */
export async function runSeries(
  all: readonly Series[],
  pool: Seeds,
  { seeds, maxFailures = Infinity, ended }: SeriesOptions,
): Promise<void> {
  // Jobs are sent to the workers, so they must not refer to their series.
  function* jobs(): Generator<SeedJob & { readonly index: number }> {
    for (const [index, series] of all.entries()) {
      const { job, base, results } = series;
      for (let i = results.length + 1; i <= seeds; i++) {
        if (series.withVerdict(false).length >= maxFailures) break;
        yield { ...job, index, run: { ...job.run, seed: `${base}/${i}` } };
      }
    }
  }
  for await (const [{ index, run }, verdict] of pool.all(jobs())) {
    all[index].results.push([run, verdict]);
    ended?.(verdict.valid);
  }
}

/** A tool's workers, and a function that uses them and returns the exit code. */
interface Plan extends SeedPoolOptions {
  run(pool: SeedPool, signal: AbortSignal): Promise<number>;
}

/** Runs a tool as the main program, and stops its workers afterward. */
export async function runTool(
  syntax: Command,
  plan: () => Plan,
): Promise<void> {
  await runCommand(syntax.name, () => usage(syntax), async (signal) => {
    const { run, ...options } = plan();
    await using pool = new SeedPool({ ...options, signal });
    return await run(pool, signal);
  });
}
