/**
 * Runs a test under virtual time. This module reads no files and uses no Deno
 * APIs, so it works in any JavaScript engine.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";
import { Adversary, type AdversaryReport } from "../adversary/adversary.ts";
import { type FaultPlan } from "../adversary/fault_plan.ts";
import { jumpsOf } from "../nemeses/fault_script.ts";
import { type History } from "@glomers/checkers/history";
import { type Journal, type JournalSink } from "../network/journal.ts";
import { Random } from "../clock/random.ts";
import { environmentRandom } from "../clock/timed_random.ts";
import { VirtualScheduler } from "../clock/scheduler.ts";
import { type LoadedProgram } from "../hosts/typescript/loader/loaded_program.ts";
import { ModuleNode } from "../hosts/wasi/module_node.ts";
import {
  SimulatedNode,
  type SimulatedOptions,
} from "../hosts/typescript/simulated_node.ts";
import {
  IncarnationRecorder,
  StateRecorder,
} from "../hosts/typescript/variables/state_recorder.ts";
import {
  type Activation,
  type StateStep,
} from "../hosts/typescript/variables/state_steps.ts";
import { executeRun, type Outcome, type RunSize } from "./lifecycle.ts";
import { Invariants } from "../invariants/invariants.ts";
import {
  type Exploration,
  type ExplorationReport,
} from "./schedule/explorer.ts";
import { ScheduleDriver } from "./schedule/schedule_driver.ts";
import { citedOperations } from "./cited_operations.ts";
import { evaluateRun } from "./verdict.ts";
import { isReportedBy } from "./verdict/assertion.ts";
import { WorkbenchScope } from "./workbench_scope.ts";
import {
  boundOf,
  nodeArguments,
  nodeEnvironment,
  type RunOptions,
} from "../run_options.ts";
import { type TestResult } from "./test_result.ts";
import { type Workload } from "../workloads/workload.ts";
import { print } from "@glomers/terminal";
import { limitedLog, LogBudget } from "../output/log_limit.ts";
import { type Launcher } from "../hosts/launcher.ts";
import { LogRecorder } from "../revealed_logs/recorder.ts";
import { ReplicaRecorder } from "../revealed_logs/replica_recorder.ts";
import { type LogRecord } from "../revealed_logs/log_records.ts";
import { AssertionFailed } from "../output/assertions.ts";
import { LogScanner } from "../output/log_scanner.ts";
import { MemoryBudget } from "../hosts/wasi/memory_limit.ts";
import { wasiNotes } from "../hosts/wasi/wasi_notes.ts";

/** A TypeScript program, a WebAssembly module, or a launcher of executables. */
export type SimulatedProgram =
  | Program
  | LoadedProgram
  | WebAssembly.Module
  | Launcher;

/** The result of a simulated run, with its journal and history. */
export interface Simulation
  extends TestResult, RunSize, Pick<Outcome, "skippedFaultNotes" | "script"> {
  readonly journal: Journal;
  readonly history: History;
  /** The types of operation that are not expected to succeed. */
  readonly neverOk: readonly string[];
  /** The numbers of the main operations in the first finding. */
  readonly citedOperations?: readonly number[];
  /** The faults and events of a run with a fault plan. */
  readonly adversary?: AdversaryReport;
  /** The schedule and the untried branches of a run of an exhaustive search. */
  readonly exploration?: ExplorationReport;
}

/** The outcome of a run, with the reports of its optional parts. */
type SimulatedOutcome = Outcome & Pick<Simulation, "adversary" | "exploration">;

/** Optional settings and callbacks of a simulated run. */
export interface SimulationSettings {
  /**
   * Whether the journal stores messages. If not, it only counts them, which is
   * faster.
   * @default false
   */
  readonly keepJournal?: boolean;
  /** A plan for faults that are chosen while the run is in progress. */
  readonly faultPlan?: FaultPlan;
  /** The rules for continuing the run's schedule in an exhaustive search. */
  readonly exploration?: Exploration;
  /** Called for each journal event. */
  readonly onMessage?: JournalSink;
  /**
   * Called for each change of a revealed log or replica. Their state is read
   * after every event, so set this only for a run that will be displayed.
   */
  readonly onLogRecord?: (record: LogRecord) => void;
  /**
   * Called when a node starts and whenever an event changes its variables, if
   * the program is a `LoadedProgram`. The variables are read after every event,
   * so set this only for a run that will be displayed.
   */
  readonly onStateStep?: (step: StateStep) => void;
  /** Called before such a node handles an event. It requires `onStateStep`. */
  readonly onActivation?: (activation: Activation) => void;
  /**
   * Called with the node's ID, the text and the virtual time in ms whenever a
   * node writes to its log.
   */
  readonly log?: (id: string, text: string, time: number) => void;
  /**
   * Called with the ID of each request that seq-kv answers from an old value,
   * and with the number of newer values.
   */
  readonly onStaleRead?: (request: number, age: number) => void;
  /** Called after each simulated event, with the virtual time in ms. */
  readonly onEvent?: (time: number) => void;
  /** Called just before a WebAssembly node starts or resumes. */
  readonly onModuleRun?: (id: string) => void;
  /**
   * Called just before a TypeScript node starts or handles a message or a
   * timer, with the virtual time in ms.
   */
  readonly onNodeRun?: (id: string, time: number) => void;
  /** Wraps the handling of each message by a TypeScript node. */
  readonly aroundReceive?: SimulatedOptions["aroundReceive"];
  /** A replacement for {@linkcode VirtualScheduler.betweenEvents}. */
  readonly betweenEvents?: (next: () => void) => void;
  /** Called when the run has ended, before it is checked. */
  readonly onEnd?: () => void;
  /**
   * Returns the stack traces of the run's unhandled promise rejections. This
   * function is called after the verdict is known.
   */
  readonly uncaught?: (result: TestResult) => Promise<readonly string[]>;
  /**
   * Rewrites the paths in a stack trace so that they refer to the user's source
   * files.
   */
  readonly mapPaths?: (trace: string) => string;
  /** The folder in which the results will be stored. */
  readonly storePath?: string;
}

/**
 * The maximum random delay before clients start sending requests to compiled
 * nodes, in ms. Without this delay, the nodes' periodic timers would fire at
 * the exact moment when the faults end, regardless of the seed.
 */
const MAX_IDLE = 1000;

/**
 * Runs a cluster in which every node executes the same program, in this thread
 * and under virtual time.
 *
 * @param workload the workload that `options` specifies, already loaded
 * @throws {UnusableError} if the options refer to a file that was not loaded,
 * or the program cannot run with these options
 */
export async function simulateLoaded(
  workload: Workload,
  options: RunOptions,
  program: SimulatedProgram,
  settings: SimulationSettings = {},
): Promise<Simulation> {
  const { uncaught, mapPaths = (trace) => trace, storePath = "" } = settings;
  const outcome = await runCluster(workload, options, program, settings);
  const { journal, history, mainOperations, faults, skippedFaultNotes } =
    outcome;
  const result = evaluateRun(options, outcome, storePath);
  const scanner = new LogScanner();
  for (const trace of await uncaught?.(result) ?? []) {
    scanner.add(mapPaths(trace));
  }
  const logged = [...result.logged ?? [], ...scanner.finish()]
    .filter((problem) => !isReportedBy(outcome.error, problem));
  const hostNotes = program instanceof WebAssembly.Module
    ? wasiNotes(result.findings, history)
    : "host" in program
    ? program.review(result, history)
    : [];
  return {
    ...result,
    notes: [...result.notes, ...hostNotes],
    ...logged.length > 0 && { logged },
    journal,
    history,
    neverOk: outcome.spec.neverOk ?? [],
    mainOperations,
    faults,
    skippedFaultNotes,
    ...result.findings.length > 0 &&
      { citedOperations: citedOperations(result.findings[0], outcome) },
    ...outcome.script && { script: outcome.script },
    ...outcome.adversary && { adversary: outcome.adversary },
    ...outcome.exploration && { exploration: outcome.exploration },
  };
}

/**
 * Runs the simulated cluster and checks its invariants. The result does not
 * refer to the nodes, so their memory can be freed while the history is
 * checked.
 */
async function runCluster(
  workload: Workload,
  options: RunOptions,
  program: SimulatedProgram,
  settings: SimulationSettings,
): Promise<SimulatedOutcome> {
  const { keepJournal = false, onMessage, log, onEvent, onEnd } = settings;
  const { mapPaths = (trace) => trace } = settings;
  const scheduler = new VirtualScheduler();
  const { onStateStep } = settings;
  const states = onStateStep && "withVariables" in program
    ? new StateRecorder(
      await program.withVariables(),
      () => scheduler.now(),
      mapPaths,
      onStateStep,
      settings.onActivation,
    )
    : undefined;
  scheduler.betweenEvents = settings.betweenEvents ?? scheduler.betweenEvents;
  const random = new Random(options.seed);
  const environment = environmentRandom(options, () => scheduler.now());
  const invariants = new Invariants(() => scheduler.now());
  const { onLogRecord } = settings;
  const recorders = onLogRecord === undefined ? [] : [
    new LogRecorder(() => scheduler.now(), onLogRecord),
    new ReplicaRecorder(() => scheduler.now(), onLogRecord),
  ];
  const observerOf = (id: string) =>
    recorders.reduce(
      (next, recorder) => recorder.observe(id, next),
      invariants.observe(id),
    );
  const logBudget = new LogBudget(() => scheduler.now());
  const memoryBudget = new MemoryBudget();
  const adversary = settings.faultPlan &&
    new Adversary(settings.faultPlan, options, scheduler);
  const abandonment = settings.exploration && new AbortController();
  const driver = options.schedule &&
    new ScheduleDriver(options, scheduler, settings.exploration, () => {
      // Other runs may not pass through the state that violated an invariant.
      if (invariants.broken.length === 0) abandonment?.abort();
    });
  const workbenchScope = new WorkbenchScope(scheduler, random);
  workbenchScope.enter();
  scheduler.afterEach = () => {
    workbenchScope.enter();
    states?.check();
    invariants.check();
    for (const recorder of recorders) recorder.check();
    onEvent?.(scheduler.now());
  };
  const outcome = await scheduler.run(executeRun(workload, options, {
    scheduler,
    keepJournal,
    idle: typeof program === "function" || "instantiate" in program
      ? 0
      : MAX_IDLE * random.fork("idle").float(),
    adversary,
    driver,
    onStaleRead: settings.onStaleRead,
    journalSinks: [onMessage, adversary?.onMessage, driver?.onMessage]
      .filter((sink) => sink !== undefined),
    host: (id, runEvents) => {
      const logged = (text: string) => runEvents.logged?.(mapPaths(text));
      const events = { ...runEvents, logged };
      const onSync = adversary && ((ms: number) => adversary.onSync(id, ms));
      const nodeOptions = {
        args: nodeArguments(options),
        // The tracer has a stream for each step of a node.
        random: ("host" in program ? random : environment).fork(id),
        clockSkew: options.clockSkew,
        jumps: jumpsOf(options.faultScript?.steps ?? [], id),
        log: (text: string) => {
          log?.(id, text, scheduler.now());
          // An untyped program may log any value.
          logged(`${text}`);
          if (options.logStderr) print("stderr", `${id}: ${text}`);
        },
      };
      if ("host" in program) {
        return program.host(
          id,
          scheduler,
          { ...nodeOptions, logBudget, onSync },
          events,
        );
      }
      const disk = { ...options, diskSize: boundOf(options.diskSize), onSync };
      return program instanceof WebAssembly.Module
        ? new ModuleNode(id, scheduler, {
          ...nodeOptions,
          module: program,
          onRun: () => settings.onModuleRun?.(id),
          env: nodeEnvironment(options),
          logBudget,
          memoryBudget,
          // A WebAssembly node may write log files, so it gets a disk even
          // without --disk. That disk is erased on every kill.
          disk: options.disk ? disk : { ...disk, wipe: true },
        }, events)
        : new SimulatedNode(scheduler, {
          ...nodeOptions,
          program: states?.program ?? program,
          record: states && (() => new IncarnationRecorder(states, id)),
          log: limitedLog(id, logBudget, nodeOptions.log, events.failed),
          id,
          warn: nodeOptions.log,
          onRun: () => settings.onNodeRun?.(id, scheduler.now()),
          aroundReceive: settings.aroundReceive,
          disk,
          observer: observerOf(id),
        }, events);
    },
  }, abandonment?.signal));
  workbenchScope.stopClock();
  onEnd?.();
  // An assertion stops the nodes before they have reached their final state.
  if (!(outcome.error instanceof AssertionFailed)) {
    invariants.end(outcome.history);
  }
  return {
    ...outcome,
    broken: invariants.broken,
    adversary: adversary?.report(),
    exploration: driver?.report(),
  };
}
