/**
 * The `simulate` command, which runs a node program under virtual time. It can
 * search many seeds for a failure, replay one seed, or shrink a failing run.
 *
 * @module
 */
import {
  findingToJson,
  formatFindings,
} from "../../../../checkers/findings/text.ts";
import { isModulePath } from "../../../cluster/user_file.ts";
import { type SimulatedRun } from "../../../cluster/run_options.ts";
import { say } from "../../../cluster/terminal.ts";
import { commandFor, simulateCommandFor } from "../../../run/run_flags.ts";
import { exitCode, explainHashMismatch } from "../../../search/describe.ts";
import { SeedPool, type SeedPoolOptions } from "../../../search/seed_pool.ts";
import { type SeedRunner } from "../../../search/seeds.ts";
import { shortHash, type Verdict } from "../../../search/verdict.ts";
import { Store } from "../../../store/store.ts";
import { type TestResult } from "../../../store/test_result.ts";
import { loadWorkload } from "../../../workloads/load.ts";
import { buildProgram } from "../../build/build_program.ts";
import { type CommandModule } from "../../command_module.ts";
import { type ReportQueue } from "../../report_queue.ts";
import { givenProgram } from "../../given_file.ts";
import { adviseWorkload } from "../../missing_workload.ts";
import { loadCustomWorkload } from "../../custom_workload.ts";
import { printRun, type RunAdvice } from "../../print_run.ts";
import { workloadHelp } from "../../run_command_flags.ts";
import {
  prepareOutput,
  printResult,
  type ReportOptions,
} from "../../terminal/output.ts";
import {
  DEFAULT_SEEDS,
  parseSimulateOptions,
  simulateSyntax,
} from "./options.ts";
import { search } from "./search.ts";
import { shrink } from "./shrink.ts";

export const command: CommandModule = {
  syntax: simulateSyntax,
  moreHelp: workloadHelp,
  async run(args, signal) {
    let pages: ReportQueue | undefined;
    const code = await simulateCommand(args, signal, (...run) => {
      pages = printRun(...run);
    });
    if (!signal.aborted) await pages?.writeAll();
    return code;
  },
};

/**
 * Runs the command and returns its exit code.
 *
 * @param printReplay prints the result of a single seed
 * @param openPool creates the pool that runs the seeds; by default, the pool
 * uses child processes
 * @throws {UsageError}
 * @throws {RunError} if the program cannot be run at all
 */
export async function simulateCommand(
  args: readonly string[],
  signal: AbortSignal,
  printReplay: (
    result: TestResult,
    options: ReportOptions,
    advice: RunAdvice,
  ) => void,
  openPool: (options: SeedPoolOptions) => SeedRunner & AsyncDisposable = (
    options,
  ) => new SeedPool(options),
): Promise<number> {
  await loadCustomWorkload(args);
  const options = parseSimulateOptions(args);
  prepareOutput(options);
  const { name } = await loadWorkload(options.workload);
  const isReplay = options.seeds === undefined && !options.shrink;
  using built = options.isExecutable
    ? undefined
    : buildProgram(options.program);
  const path = built?.path ?? givenProgram(options.program);
  const store = isReplay ? Store.make(name) : undefined;
  await using pool = openPool({
    programs: built ? modulesOf({ ...options, program: path }) : [],
    built: built && { source: options.program, module: path },
    tracesExecutables: options.isExecutable,
    storePath: store?.path || undefined,
    size: isReplay ? 1 : undefined,
    timeout: options.seedTimeout,
    // A replay is for debugging, so it shows what the program logs.
    showLogs: isReplay || options.logStderr || options.logNetSend ||
      options.logNetRecv,
    signal,
  });
  const advise = (verdict: Verdict) =>
    adviseWorkload(simulateSyntax.name, args, options.program, verdict);
  try {
    if (options.shrink) {
      return await shrink({ ...options, journalHash: undefined }, pool);
    }
    if (options.seeds !== undefined) {
      return await search(options, options.seeds, pool, advise);
    }
    const { journalHash } = options;
    const { result, ...verdict } = await pool.run({
      run: options,
      storePath: store?.path,
      want: journalHash === undefined ? undefined : "hash",
    });
    if (result) {
      printReplay(result, options, {
        replay: commandFor(options),
        ...advise(verdict) ?? { next: nextCommand(options, verdict) },
      });
    } else {
      const { valid, explanation, findings } = verdict;
      const stories = findings.map(findingToJson);
      printResult(options, {
        title: `simulate: ${name}`,
        summary: { valid, findings: explanation, stories },
        text: formatFindings(findings, options).join("\n\n"),
        findings,
      });
    }
    if (journalHash === undefined || shortHash(verdict) === journalHash) {
      return exitCode(verdict);
    }
    say(`\n${explainHashMismatch(path)}`);
    return exitCode(verdict) || 1;
  } catch (error) {
    if (!signal.aborted) store?.discard();
    throw error;
  }
}

/** Returns the paths of the user-supplied modules that a run imports. */
function modulesOf(run: SimulatedRun): string[] {
  const { program, workload, nemesis, latencyDist } = run;
  return [program, ...[workload, ...nemesis, latencyDist].filter(isModulePath)];
}

/**
 * Suggests the next command: more seeds after a valid run, or shrinking after
 * an invalid run. If the verdict is unknown or the run has already been shrunk,
 * it suggests logging instead.
 */
function nextCommand(
  replayed: SimulatedRun,
  { valid }: Verdict,
): string | undefined {
  const run = { ...replayed, journalHash: undefined };
  if (valid === true) {
    const whole = { ...run, keepOps: undefined, keepFaults: undefined };
    return simulateCommandFor(whole, ["--seeds", `${DEFAULT_SEEDS}`]);
  }
  if (valid === false && run.keepOps === undefined) {
    return simulateCommandFor(run, ["--shrink"]);
  }
  return run.logNetSend ? undefined : commandFor({ ...run, logNetSend: true });
}
