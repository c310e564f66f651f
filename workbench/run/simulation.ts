/**
 * A run under virtual time, in any JavaScript engine: nothing here is Deno's
 * alone, and no file is read.
 *
 * @module
 */
import { type Program } from "../../lib/maelstrom.ts";
import { jumpsOf } from "../cluster/nemeses/fault_script.ts";
import { type History } from "../../checkers/history.ts";
import { type Journal, type JournalSink } from "../cluster/network/journal.ts";
import { Random } from "../cluster/clock/random.ts";
import { VirtualScheduler } from "../cluster/clock/scheduler.ts";
import { ModuleNode } from "../cluster/wasi/module_node.ts";
import { SimulatedNode } from "../cluster/nodes/simulated_node.ts";
import { conduct, type Extent, type Outcome } from "./lifecycle.ts";
import { Invariants } from "../cluster/invariants/invariants.ts";
import { judge } from "./verdict.ts";
import {
  boundOf,
  nodeArguments,
  type RunOptions,
} from "../cluster/run_options.ts";
import { type TestResult } from "../store/test_result.ts";
import { type Workload } from "../workloads/workload.ts";
import { print } from "../cluster/terminal.ts";
import { limitedLog, LogBudget } from "../cluster/nodes/log_limit.ts";
import { LogScanner } from "../cluster/nodes/log_scanner.ts";
import { MemoryBudget } from "../cluster/wasi/memory_limit.ts";

/** What a run under virtual time came to, and all that happened in it. */
export interface Simulation
  extends TestResult, Extent, Pick<Outcome, "inVain"> {
  readonly journal: Journal;
  readonly history: History;
}

export interface SimulationSettings {
  /**
   * Whether the journal has the messages, or counts only, which is faster.
   * @default false
   */
  readonly keepJournal?: boolean;
  /** Told of each message. */
  readonly onMessage?: JournalSink;
  /** Told what the nodes log. */
  readonly log?: (id: string, text: string) => void;
  /** Told the time, in ms, after each thing that happens. */
  readonly onEvent?: (time: number) => void;
  /** Told when the run is over, and only the verdict is to come. */
  readonly onEnd?: () => void;
  /** Returns the stack traces of the run's unhandled rejections, after its verdict. */
  readonly uncaught?: (result: TestResult) => Promise<readonly string[]>;
  /** Rewrites the paths in a stack trace to those that the user knows. */
  readonly mapPaths?: (trace: string) => string;
  /** Where the results will be. */
  readonly storePath?: string;
}

/**
 * Modules run for up to so long before the load begins, in ms. Else, in every
 * seed, their tickers would fire just when it ends and all faults are healed.
 */
const MAX_IDLE = 1000;

/**
 * Runs a program as every node, in this thread, under virtual time.
 *
 * @param workload the one that the options name
 * @throws {UnusableError} the options name what was not loaded, or the program
 * can't be run as they ask
 */
export async function simulateLoaded(
  workload: Workload,
  options: RunOptions,
  program: Program | WebAssembly.Module,
  settings: SimulationSettings = {},
): Promise<Simulation> {
  const { keepJournal = false, onMessage, log, onEvent, onEnd } = settings;
  const { uncaught, mapPaths = (trace) => trace, storePath = "" } = settings;
  const scheduler = new VirtualScheduler();
  const random = new Random(options.seed);
  const invariants = new Invariants(() => scheduler.now());
  const logBudget = new LogBudget(() => scheduler.now());
  const memoryBudget = new MemoryBudget();
  scheduler.afterEach = () => {
    invariants.check();
    onEvent?.(scheduler.now());
  };
  const outcome = await scheduler.run(conduct(workload, options, {
    scheduler,
    keepJournal,
    idle: program instanceof WebAssembly.Module
      ? MAX_IDLE * random.fork("idle").float()
      : 0,
    journalSinks: onMessage === undefined ? [] : [onMessage],
    host: (id, runEvents) => {
      const logged = (text: string) => runEvents.logged?.(mapPaths(text));
      const events = { ...runEvents, logged };
      const own = {
        args: nodeArguments(options),
        random: random.fork(id),
        clockSkew: options.clockSkew,
        jumps: jumpsOf(options.scriptOfFaults?.steps ?? [], id),
        log: (text: string) => {
          log?.(id, text);
          // An untyped program may log any value.
          logged(`${text}`);
          if (options.logStderr) print("stderr", `${id}: ${text}`);
        },
      };
      const disk = { ...options, diskSize: boundOf(options.diskSize) };
      return program instanceof WebAssembly.Module
        ? new ModuleNode(id, scheduler, {
          ...own,
          module: program,
          logBudget,
          memoryBudget,
          // Logs go to files, too: a node has some in any case.
          disk: options.disk ? disk : { ...disk, wipe: true },
        }, events)
        : new SimulatedNode(scheduler, {
          ...own,
          program,
          log: limitedLog(id, logBudget, own.log, events.failed),
          warn: own.log,
          disk,
          observer: invariants.observe(id),
        }, events);
    },
  }));
  const { journal, history, mainOperations, faults, inVain } = outcome;
  onEnd?.();
  invariants.end(history);
  const { broken } = invariants;
  const result = judge(options, { ...outcome, broken }, storePath);
  const scanner = new LogScanner();
  for (const trace of await uncaught?.(result) ?? []) {
    scanner.add(mapPaths(trace));
  }
  const logged = [...result.logged ?? [], ...scanner.finish()];
  return {
    ...result,
    ...logged.length > 0 && { logged },
    journal,
    history,
    mainOperations,
    faults,
    inVain,
  };
}
