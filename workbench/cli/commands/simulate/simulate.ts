/**
 * The command `simulate`: many seeds of one test under virtual time, the replay
 * of one, and the shrinking of one that fails.
 *
 * @module
 */
import { relative } from "node:path";
import { counted } from "../../../../checkers/findings/words.ts";
import { isOwnFile } from "../../../cluster/own_file.ts";
import {
  parseSimulateOptions,
  type ReportOptions,
  type SimulateOptions,
} from "../../options.ts";
import { buildProgram } from "../../build/build_program.ts";
import { loadOwnWorkload } from "../../own_workload.ts";
import { commandFor } from "../../../run/run_flags.ts";
import { loadWorkload } from "../../../workloads/load.ts";
import { prepareOutput, tellSummary } from "../../terminal/output.ts";
import { Progress } from "../../terminal/progress.ts";
import { originOf } from "../../../search/shards/origin.ts";
import { SeedPool, type SeedPoolOptions } from "../../../search/seed_pool.ts";
import { type SeedRunner } from "../../../search/seeds.ts";
import {
  describeWithHash,
  exitCode,
  otherJournal,
} from "../../../search/describe.ts";
import { type SeedJob, shortHash } from "../../../search/verdict.ts";
import { shrink } from "./shrink.ts";
import { type Shard, sizeOf, Tally } from "../../../search/shards/tally.ts";
import { type SimulatedRun } from "../../../cluster/run_options.ts";
import { Store } from "../../../store/store.ts";
import { type TestResult } from "../../../store/test_result.ts";
import { say } from "../../../cluster/terminal.ts";

/**
 * @param report what is told of a replay's result
 * @param open where seeds run: by default in processes
 * @returns the exit code: 0, all valid; 1, one is not; 2, too little to tell
 * @throws {UsageError}
 * @throws {RunError} the program can't be run at all
 */
export async function simulateCommand(
  args: readonly string[],
  signal: AbortSignal,
  report: (
    result: TestResult,
    options: ReportOptions,
    command: string,
  ) => void,
  open: (options: SeedPoolOptions) => SeedRunner & AsyncDisposable = (it) =>
    new SeedPool(it),
): Promise<number> {
  await loadOwnWorkload(args);
  const options = parseSimulateOptions(args);
  prepareOutput(options);
  const { name } = await loadWorkload(options.workload);
  const isReplay = options.seeds === undefined && !options.shrink;
  using built = buildProgram(options.program);
  const store = isReplay ? Store.make(name) : undefined;
  await using pool = open({
    programs: modulesOf({ ...options, program: built.path }),
    built: { source: options.program, module: built.path },
    storePath: store?.path || undefined,
    size: isReplay ? 1 : undefined,
    timeout: options.seedTimeout,
    // What a program prints to find a bug is to be seen.
    showLogs: isReplay || options.logStderr || options.logNetSend ||
      options.logNetRecv,
    signal,
  });
  try {
    if (options.shrink) {
      return await shrink({ ...options, journalHash: undefined }, pool);
    }
    if (options.seeds !== undefined) {
      return await explore(options, options.seeds, pool);
    }
    const { journalHash } = options;
    const { result, ...verdict } = await pool.run({
      run: options,
      storePath: store?.path,
      want: journalHash === undefined ? undefined : "hash",
    });
    if (result) report(result, options, commandFor(options));
    else {
      const { valid, explanation } = verdict;
      const summary = { valid, findings: explanation };
      tellSummary(
        options,
        `simulate: ${name}`,
        summary,
        explanation.join("\n"),
      );
    }
    if (journalHash === undefined || shortHash(verdict) === journalHash) {
      return exitCode(verdict);
    }
    say(`\n${otherJournal(built.path)}`);
    return exitCode(verdict) || 1;
  } catch (error) {
    if (!signal.aborted) store?.discard();
    throw error;
  }
}

/** All modules of a run that are its user's. */
function modulesOf(run: SimulatedRun): string[] {
  const { program, workload, nemesis, latencyDist } = run;
  return [program, ...[workload, ...nemesis, latencyDist].filter(isOwnFile)];
}

/** Runs seeds until one fails, or counts those that do. */
async function explore(
  options: SimulateOptions,
  seeds: number,
  pool: SeedRunner,
): Promise<number> {
  const { keepGoing, shard, results, shrink: _, seedTimeout: __, ...run } =
    options;
  const share = shard ?? { index: 1, count: 1 };
  const size = sizeOf(seeds, share);
  const { seed: base } = run;
  say(
    `seed base ${base}: ${counted(seeds, "seed")}${
      shard === undefined
        ? ""
        : `, of which share ${shard.index} of ${shard.count} has ${size},`
    } on ${counted(pool.size, "core")}`,
  );
  // The files are hashed now because they may be edited during a long search.
  const origin = results === undefined ? undefined : originOf(options);
  using progress = new Progress(size);
  const tally = new Tally({
    command: "simulate",
    base,
    seeds,
    keepGoing,
    run: { ...run, program: relative("", run.program) },
    rows: [],
    columns: [],
  }, share);
  let isNoted = false;
  for await (const [job, verdict] of pool.all(jobs(run, seeds, share))) {
    const { inVain = [] } = verdict;
    if (inVain.length > 0 && !isNoted) {
      // Most often it is the same with all seeds.
      progress.say(inVain.map((text) => `Note: ${text}`).join("\n"));
      isNoted = true;
    }
    progress.ended(verdict.valid === false);
    const text = await tally.add(
      job.number,
      verdict,
      () => describeWithHash(job, verdict, pool),
    );
    if (text !== undefined) progress.say(text);
    if (tally.hasFailed && !keepGoing) break;
  }
  progress.stop();
  if (results !== undefined) tally.write(results, origin);
  tellSummary(options, "simulate", {
    valid: ([true, false, "unknown"] as const)[tally.exitCode],
    findings: tally.examples,
    ...tally.toJSON(),
  }, tally.summary());
  return tally.exitCode;
}

/** A run for each seed of a share, which all have the same beginning. */
function* jobs(
  base: SimulatedRun,
  seeds: number,
  { index, count }: Shard,
): Generator<SeedJob & { readonly number: number }> {
  for (let number = index; number <= seeds; number += count) {
    const seed = `${base.seed}/${number}`;
    yield { number, run: { ...base, seed, journalHash: undefined } };
  }
}
