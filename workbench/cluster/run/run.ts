/**
 * Runs a test on real processes or in the simulator, and checks its history.
 * This module needs the file system. The part that also works in a browser is
 * in `simulation.ts`.
 *
 * @module
 */
import { type History } from "@glomers/checkers/history";
import { warn } from "@glomers/terminal";
import { RealScheduler } from "../clock/scheduler.ts";
import { checkedLatency, latencies } from "../latencies/by_name.ts";
import { nemeses } from "../nemeses/by_name.ts";
import { type JournalSink } from "../network/journal.ts";
import { LogBudget } from "../output/log_limit.ts";
import { type NodeEvents } from "../hosts/node_host.ts";
import {
  ProcessNode,
  type ProcessOptions,
} from "../hosts/process/process_node.ts";
import { Watchdog } from "../hosts/process/watchdog.ts";
import {
  DATA_FOLDER,
  nodeArguments,
  nodeEnvironment,
  type RunOptions,
} from "../run_options.ts";
import { loadChoice } from "../user_module.ts";
import { loadWorkload } from "../workloads/load.ts";
import { type Workload } from "../workloads/workload.ts";
import { ExternalServer } from "./external_server.ts";
import { executeRun } from "./lifecycle.ts";
import {
  type SimulatedProgram,
  simulateLoaded,
  type Simulation,
  type SimulationSettings,
} from "./simulation.ts";
import { type TestResult } from "./test_result.ts";
import { evaluateRun } from "./verdict.ts";
import { leftoverNotes, lowContentionNotes } from "./verdict/key_usage.ts";

/** The destinations of everything that a run of real processes produces. */
export interface ProcessRunSettings {
  /** The run's folder. With `--disk`, it must contain the data folder. */
  readonly storePath: string;
  readonly journalSinks: JournalSink[];
  /** Opens the log of a node. */
  readonly log: (id: string) => ProcessOptions["log"];
  /** Aborts the run and stops the nodes. */
  readonly signal?: AbortSignal;
  /**
   * Called when the clients are about to start sending requests, with the
   * history that the run appends to.
   */
  readonly watch?: (history: History) => void;
}

/** Runs a workload against node processes, in real time. */
export async function runProcesses(
  workload: Workload,
  options: RunOptions & { readonly bin: string },
  { storePath, journalSinks, log, signal, watch }: ProcessRunSettings,
): Promise<{ result: TestResult; history: History }> {
  await using watchdog = new Watchdog();
  const scheduler = new RealScheduler();
  const logBudget = new LogBudget(() => scheduler.now());
  const server = new ExternalServer(options);
  const host = (id: string, events: NodeEvents, logName = id): ProcessNode =>
    new ProcessNode(id, {
      bin: options.bin,
      args: nodeArguments(options),
      env: { ...nodeEnvironment(options), GLOMERS_RUN_ID: server.runId },
      folder: options.disk ? storePath : undefined,
      wiped: options.wipe
        ? `${storePath}/${DATA_FOLDER}/${encodeURIComponent(id)}`
        : undefined,
      log: log(logName),
      logBudget,
      logStderr: options.logStderr,
      watchdog,
    }, events);
  const outcome = await executeRun(workload, options, {
    scheduler,
    watch,
    keepJournal: false,
    journalSinks,
    host,
    afterBoot: (cluster) => server.setUp(cluster),
  }, signal).finally(async () => {
    scheduler.stop();
    const warning = await server.tearDown((id, events) =>
      host(id, events, "teardown")
    );
    if (warning !== undefined) warn(warning);
  });
  const { history } = outcome;
  const result = evaluateRun(options, outcome, storePath, true);
  const mayBeExternal = server.isUsed || sharesStateSilently(options, result);
  const notes = [
    ...result.valid === true
      ? lowContentionNotes(history, options.workload)
      : [],
    ...result.valid === false && (mayBeExternal || options.nodeIds.length === 1)
      ? leftoverNotes(history, options.workload)
      : [],
    ...result.notes,
  ];
  return {
    result: { ...result, notes, ...mayBeExternal && { mayBeExternal } },
    history,
  };
}

/** Checks whether nodes that have to share state exchanged no message. */
function sharesStateSilently(
  { nodeIds, workload }: RunOptions,
  { net }: TestResult,
): boolean {
  return nodeIds.length > 1 && net.servers.msgCount === 0 &&
    !["echo", "unique-ids"].includes(workload);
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
