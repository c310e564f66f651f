/**
 * Runs a test on real processes or in the simulator, checks its history, and
 * stores the results. This module needs the file system. The part that also
 * works without a file system is in `simulation.ts`.
 *
 * @module
 */
import { messageOf } from "../../lib/errors.ts";
import { executeRun } from "../cluster/run/lifecycle.ts";
import { judge } from "../cluster/run/verdict.ts";
import { type History } from "../../checkers/history.ts";
import { type JournalSink } from "../cluster/network/journal.ts";
import { nemeses } from "../cluster/nemeses/by_name.ts";
import { checkedLatency, latencies } from "../cluster/latencies/by_name.ts";
import { loadChoice } from "../cluster/user_module.ts";
import {
  DATA_FOLDER,
  nodeArguments,
  nodeEnvironment,
  type RunOptions,
} from "../cluster/run_options.ts";
import { UnusableError } from "../cluster/nodes/node_host.ts";
import { LogBudget } from "../cluster/nodes/log_limit.ts";
import { ProcessNode } from "../cluster/nodes/process_node.ts";
import { RealScheduler } from "../cluster/clock/scheduler.ts";
import {
  type SimulatedProgram,
  simulateLoaded,
  type Simulation,
  type SimulationSettings,
} from "../cluster/run/simulation.ts";
import { Store } from "../store/store.ts";
import { type TestResult } from "../cluster/run/test_result.ts";
import { Watchdog } from "../cluster/nodes/watchdog.ts";
import { type Workload } from "../cluster/workloads/workload.ts";
import { loadWorkload } from "../cluster/workloads/load.ts";

export {
  type Simulation,
  type SimulationSettings,
} from "../cluster/run/simulation.ts";

/**
 * Runs a workload against node processes, in real time.
 *
 * @param signal aborts the run and stops the nodes
 * @param watch called when the clients are about to start sending requests,
 * with the history that the run appends to
 */
export async function runTest(
  options: RunOptions & { readonly bin: string },
  signal?: AbortSignal,
  watch?: (history: History) => void,
): Promise<TestResult> {
  const workload = await loadCustomModules(options);
  const store = Store.make(workload.name);
  const document = await newDocument();
  await using watchdog = new Watchdog();
  const scheduler = new RealScheduler();
  const logBudget = new LogBudget(() => scheduler.now());
  const folder = options.disk ? dataFolder(store) : undefined;
  const outcome = await executeRun(workload, options, {
    scheduler,
    watch,
    keepJournal: false,
    journalSinks: [store.journal, document.onMessage],
    host: (id, events) =>
      new ProcessNode(id, {
        bin: options.bin,
        args: nodeArguments(options),
        env: nodeEnvironment(options),
        folder: folder && store.path,
        wiped: options.wipe ? `${folder}/${encodeURIComponent(id)}` : undefined,
        log: store.log(id),
        logBudget,
        logStderr: options.logStderr,
        watchdog,
      }, events),
  }, signal).catch((error) => {
    if (error instanceof UnusableError) store.discard(); // no results to keep
    throw error;
  });
  scheduler.stop();
  const result = judge(options, outcome, store.path);
  store.finish(options, result, outcome.history);
  return {
    ...result,
    ...document.diagnoseResult(options, result, outcome.history),
  };
}

type LiveDocument = import("../store/live_document.ts").LiveDocument;

/** Imports the report builder on demand, so that `--help` starts quickly. */
async function newDocument(): Promise<LiveDocument> {
  const { LiveDocument } = await import("../store/live_document.ts");
  return new LiveDocument();
}

/**
 * Creates the folder for the nodes' disks.
 *
 * @throws {UnusableError} if the folder cannot be created
 */
function dataFolder(store: Store): string {
  if (store.path === "") {
    throw new UnusableError(
      "--disk keeps the nodes' data in the run's folder, which could not be " +
        "created. Run the command in a writable directory.",
    );
  }
  const path = `${store.path}/${DATA_FOLDER}`;
  try {
    Deno.mkdirSync(path);
    return path;
  } catch (error) {
    throw new UnusableError(
      `--disk: cannot create the nodes' data folder: ${messageOf(error)}`,
    );
  }
}

/**
 * Simulates a cluster in which every node runs the same program, in this
 * process and under virtual time.
 */
export async function simulate(
  options: RunOptions,
  program: SimulatedProgram,
  settings?: SimulationSettings,
): Promise<Simulation> {
  const workload = await loadCustomModules(options);
  return await simulateLoaded(workload, options, program, settings);
}

/**
 * Simulates a run like {@linkcode simulate}, and stores the same files as
 * {@linkcode runTest} does for real processes.
 *
 * @param storePath an empty folder
 */
export async function replay(
  options: RunOptions,
  program: SimulatedProgram,
  storePath: string,
  log: (text: string) => void,
  onMessage?: JournalSink,
  settings?: Pick<
    SimulationSettings,
    "onEvent" | "onModuleRun" | "onEnd" | "onLogRecord" | "uncaught"
  >,
): Promise<Simulation> {
  const store = new Store(storePath);
  const document = await newDocument();
  const logs = new Map(options.nodeIds.map((id) => [id, store.log(id)]));
  const simulation = await simulate(options, program, {
    ...settings,
    storePath,
    onMessage: (event) => {
      store.journal(event);
      document.onMessage(event);
      onMessage?.(event);
    },
    onLogRecord: (record) => {
      store.logRecord(record);
      settings?.onLogRecord?.(record);
    },
    log: (id, text) => {
      logs.get(id)?.write(`${text}\n`);
      log(text);
    },
  });
  const {
    history,
    journal: _journal,
    mainOperations: _operations,
    faults: _faults,
    skippedFaultNotes: _notes,
    script: _script,
    ...result
  } = simulation;
  store.finish(options, result, history);
  for (const file of logs.values()) file.close();
  return {
    ...simulation,
    ...document.diagnoseResult(options, result, history),
  };
}

/**
 * Loads the custom workload, faults and latency distribution of a run.
 *
 * @returns the run's workload
 * @throws {RunError} if a file cannot be loaded
 */
export async function loadCustomModules(
  options: RunOptions,
): Promise<Workload> {
  await loadChoice(latencies, options.latencyDist);
  checkedLatency(options.latencyDist, options.latency);
  for (const nemesis of options.nemesis) await loadChoice(nemeses, nemesis);
  return await loadWorkload(options.workload);
}
