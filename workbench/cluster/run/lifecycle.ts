/**
 * Drives a run from the start of the nodes to their shutdown, for both real
 * processes and simulated nodes.
 *
 * @module
 */
import { type Body } from "@glomers/maelstrom";
import { type Adversary } from "../adversary/adversary.ts";
import { Cluster } from "../cluster.ts";
import { type PowerLoss } from "../disk/data_loss.ts";
import { type History } from "@glomers/checkers/history";
import { EventPacker } from "@glomers/checkers/util";
import {
  FaultScriptRunner,
  type ScriptReport,
} from "../nemeses/run_fault_script.ts";
import { type ScheduleDriver } from "./schedule/schedule_driver.ts";
import { Interpreter, type Pace } from "./interpreter.ts";
import { type Broken } from "../invariants/invariants.ts";
import { Journal, type JournalSink } from "../network/journal.ts";
import { killMark, randomKillKinds } from "../nemeses/kill_kind.ts";
import { Knowledge } from "../knowledge.ts";
import { faultCycles } from "../nemeses/by_name.ts";
import { type FaultCycle, type FaultOperation } from "../nemeses/nemesis.ts";
import { Network } from "../network/network.ts";
import { type NodeEvents } from "../hosts/node_host.ts";
import {
  NodeExited,
  RunError,
  UnsupportedError,
  UnusableError,
} from "../errors.ts";
import { boundOf, type RunOptions } from "../run_options.ts";
import { Random } from "../clock/random.ts";
import { environmentRandom } from "../clock/timed_random.ts";
import { CLIENT_TIMEOUT, RpcClient } from "../network/rpc_client.ts";
import { type Scheduler } from "../clock/scheduler.ts";
import { createServices, refusing } from "../network/services.ts";
import { StaleReads } from "../network/stale_reads.ts";
import { UnexpectedReplies } from "../network/unexpected_replies.ts";
import {
  type ClientContext,
  type Workload,
  type WorkloadSpec,
} from "../workloads/workload.ts";
import { isProbing, RepeatedReads } from "../workloads/parts/probing.ts";
import { AssertionWatcher } from "../output/assertions.ts";
import { LogScanner } from "../output/log_scanner.ts";
import { type LoggedProblem } from "@glomers/checkers/run";
import { print } from "@glomers/terminal";
import { type Launcher } from "../hosts/launcher.ts";

/** Seconds between the end of the faults and the final operations. */
const RECOVERY = 10;

/** The number of operations whose starts are kept, which bounds their memory. */
const MAX_STARTS = 10_000;

/** The environment of a run: its clock, its nodes and its observers. */
export interface RunEnvironment {
  readonly scheduler: Scheduler;
  readonly launcher: Launcher;
  /** Whether the journal stores messages instead of only counting them. */
  readonly keepJournal: boolean;
  /** Callbacks that receive every journal event. */
  readonly journalSinks: readonly JournalSink[];
  /**
   * Called when the clients are about to start sending requests, with the
   * history that the run appends to.
   */
  readonly watch?: (history: History) => void;
  /** A source of faults that reacts to the events of the run. */
  readonly adversary?: Adversary;
  /** The driver that replaces the random load, if the run has a schedule. */
  readonly driver?: ScheduleDriver;
  readonly onStaleRead?: StaleReads["observer"];
}

/** The number of operations and faults in a run. */
export interface RunSize {
  /**
   * The number of operations, excluding the workload's final operations, such
   * as final reads.
   */
  readonly mainOperations: number;
  readonly faults: number;
}

/** Everything that was recorded during a run, before it is checked. */
export interface Outcome extends RunSize {
  readonly history: History;
  /** The length of the history when each of the first main operations was due. */
  readonly operationStarts: readonly number[];
  readonly journal: Journal;
  readonly spec: WorkloadSpec;
  readonly knowledge: Knowledge | undefined;
  /** The error that ended the run early, if any. */
  readonly error: RunError | undefined;
  /** Replies that no client was waiting for. */
  readonly unexpected: UnexpectedReplies;
  /** The number of requests to services in flight after the last operation. */
  readonly serviceRequestsAtEnd: number;
  /** Descriptions of node output that did not end with a newline. */
  readonly unheard: readonly string[];
  /** The exceptions and rejected messages in the nodes' logs. */
  readonly logged: readonly LoggedProblem[];
  /** Notes on the faults that could not be injected, with the reasons. */
  readonly skippedFaultNotes: readonly string[];
  /** The effects of the fault script, if it has any steps. */
  readonly script?: ScriptReport;
  /**
   * The time and reason of each case in which a node stopped without being
   * killed.
   */
  readonly stops: readonly Stop[];
  /** The power failures that discarded data, in chronological order. */
  readonly powerLosses: readonly PowerLoss[];
  /** The invariants that the nodes' state violated, if it was inspected. */
  readonly broken?: readonly Broken[];
}

/** A record of a node that stopped without being killed. */
export interface Stop {
  /** The time of the stop, in ms. */
  readonly at: number;
  /** The reason that the node reported, including the node's name. */
  readonly why: string;
}

/**
 * The error that ends a run when the user interrupts it. It does not indicate a
 * failure of the nodes.
 */
export class Interrupted extends RunError {
  constructor() {
    super(
      "The run was interrupted, so it has no verdict. Its results contain " +
        "the events up to that point.",
    );
  }
}

/**
 * Starts the nodes, runs the clients' operations while injecting faults, and
 * stops the nodes.
 */
export async function executeRun(
  workload: Workload,
  options: RunOptions,
  world: RunEnvironment,
  signal?: AbortSignal,
): Promise<Outcome> {
  const { scheduler, launcher, keepJournal, journalSinks } = world;
  const random = new Random(options.seed);
  const environment = environmentRandom(options, () => scheduler.now());
  const { logNetSend, logNetRecv } = options;
  const show: JournalSink = ({ type, packet }) => {
    const isShown = type === "send"
      ? logNetSend
      : type === "recv" && logNetRecv;
    if (isShown) print("stderr", `${type} ${packet.line}`);
  };
  const shown = logNetSend || logNetRecv ? [show] : [];
  const spec = workload.create({
    ...options,
    random: random.fork("generator"),
  });
  const knowledge = spec.followsElements
    ? new Knowledge(options.nodeIds, () => scheduler.now())
    : undefined;
  const learn: JournalSink = ({ type, packet }) => {
    if (type === "send") knowledge?.sent(packet);
  };
  const journal = new Journal(
    keepJournal,
    ...journalSinks,
    ...shown,
    ...(knowledge ? [learn] : []),
  );
  const network = new Network(
    scheduler,
    environment.fork("network"),
    journal,
    { ...options, downQueue: boundOf(options.downQueue) },
  );

  world.driver?.attach(network);

  let fail: (error: RunError) => void = () => {};
  const failure = new Promise<never>((_, reject) => fail = reject);
  failure.catch(() => {}); // also awaited below
  const interrupt = () => fail(new Interrupted());
  if (signal?.aborted) interrupt();
  signal?.addEventListener("abort", interrupt);
  const failed = (text: string) => fail(new RunError(text));
  const sending = (send: () => void) => {
    try {
      send();
    } catch (error) {
      // End the run instead of throwing, because the exception would reach the
      // node that sent the message, which is not at fault.
      if (error instanceof UnusableError) fail(error);
      else throw error;
    }
  };
  const events: NodeEvents = {
    sent: (src, dest, body?: Body, text?: string) =>
      sending(() => network.send(src, dest, body, text)),
    // A journal that keeps its messages needs them as text, which is compact.
    sentCopy: keepJournal
      ? undefined
      : (src, dest, body) => sending(() => network.sendCopy(src, dest, body)),
    failed,
    refused: (text) => fail(new UnusableError(text)),
    unsupported: (text) => fail(new UnsupportedError(text)),
  };
  const stops: Stop[] = [];
  const stopped = (id: string, why: string) => {
    stops.push({ at: scheduler.now(), why });
    cluster.stopped(id);
    interpreter?.recordFault("kill", [id], { why });
  };
  const powerLosses: PowerLoss[] = [];
  const scanner = new LogScanner();
  const assertions = new AssertionWatcher(fail);
  const hosts = new Map(
    options.nodeIds.map((id) => {
      const host = launcher.host(id, {
        ...events,
        stopped: (why) => stopped(id, why),
        lostData(losses) {
          if (losses.length === 0) return;
          powerLosses.push({ node: id, at: scheduler.now(), losses });
        },
        exited: (text) => fail(new NodeExited(text, id, scheduler.now())),
        logged(text) {
          const at = scheduler.now();
          scanner.add(text, { node: id, at });
          assertions.add(text, id, at);
        },
      });
      return [id, knowledge?.watch(id, host) ?? host];
    }),
  );
  const staleReads = new StaleReads(!options.freshReads);
  staleReads.observer = world.onStaleRead;
  const available = createServices(environment.fork("services"), staleReads);
  const services = options.noServices ? refusing(available) : available;
  const unexpected = new UnexpectedReplies();
  const cluster = new Cluster(
    scheduler,
    network,
    hosts,
    services,
    failed,
    unexpected,
    randomKillKinds(options.pCrash ?? 0, random.fork("kill kinds")),
  );

  const faultRandom = random.fork("nemesis");
  let cycles: readonly FaultCycle[] = [];
  const scriptRunner = new FaultScriptRunner(
    options.faultScript?.steps ?? [],
    cluster,
    network,
    random.fork("fault script"),
    staleReads,
  );

  let interpreter: Interpreter | undefined;
  const work = async () => {
    await cluster.boot();
    if (launcher.afterBoot) await launcher.afterBoot(cluster);
    const { setup } = spec;
    if (setup) {
      await cluster.setUp((node, client, done) =>
        setup(contextOf(node, client), done)
      );
    }
    interpreter = new Interpreter(
      scheduler,
      random.fork("interpreter"),
      options.concurrency,
      (thread) => {
        const rpc = new RpcClient(scheduler, network, unexpected);
        const node = options.nodeIds[thread % options.nodeIds.length];
        const client = spec.openClient(contextOf(node, rpc));
        return {
          node,
          invoke: (op, done) => client.invoke(op, done),
          close: () => rpc.close(),
        };
      },
      spec.reusable,
      spec.packsValues ? new EventPacker() : undefined,
    );
    world.watch?.(interpreter.history);
    cycles = faultCycles(options.nemesis, cluster, faultRandom, fail);
    world.adversary?.begin(network, scriptRunner, launcher.idle);
    await load(
      options,
      world,
      cycles,
      faultRandom,
      interpreter,
      spec,
      scriptRunner,
      size,
    );
  };
  const size = { mainOperations: 0, faults: 0, operationStarts: [] };
  let error: RunError | undefined;
  let unheard: string[] = [];
  let serviceRequestsAtEnd = 0;
  try {
    await Promise.race([work(), failure]);
    // Without latency, a service replies long before Maelstrom removes a node.
    if (options.latency > 0) {
      serviceRequestsAtEnd = network.countInFlight(services.keys());
    }
  } catch (thrown) {
    const isVerdict = thrown instanceof RunError &&
      !(thrown instanceof UnusableError);
    if (!isVerdict) throw thrown;
    error = thrown;
  } finally {
    signal?.removeEventListener("abort", interrupt);
    for (const cycle of cycles) cycle.close?.(false);
    scriptRunner.close(false);
    unheard = [...hosts.values()].flatMap((host) => host.outputAdvice ?? []);
    await cluster.stop();
  }
  // The last lines of a log may be read only while its node is being stopped.
  if (error === undefined || error instanceof Interrupted) {
    error = assertions.first ?? error;
  }
  const history = interpreter?.history ?? [];
  return {
    history,
    journal,
    spec,
    knowledge,
    error,
    unexpected,
    serviceRequestsAtEnd,
    unheard,
    logged: scanner.finish(),
    skippedFaultNotes: [
      ...scriptRunner.notes,
      ...world.driver?.notes ?? [],
      ...cycles.flatMap(({ notes }) => notes ?? []),
    ],
    script: scriptRunner.report(),
    stops,
    powerLosses,
    ...size,
  };
}

/** Builds the context through which a workload's client calls its node. */
const contextOf = (node: string, rpc: RpcClient): ClientContext => ({
  node,
  call: (message, fields, done, timeout) =>
    rpc.call(node, message, fields, done, timeout),
});

/**
 * Runs the main operations under faults, waits for recovery, and runs the final
 * operations.
 *
 * @param size the counts to update. They must be current if the run ends early,
 * because the shrinker removes operations and faults by number.
 */
async function load(
  options: RunOptions,
  { scheduler, launcher: { idle = 0 }, driver }: RunEnvironment,
  cycles: readonly FaultCycle[],
  faultRandom: Random,
  interpreter: Interpreter,
  spec: WorkloadSpec,
  scriptRunner: FaultScriptRunner,
  size: Record<keyof RunSize, number> & { operationStarts: number[] },
): Promise<void> {
  let over = false;
  const perform = (operation: FaultOperation, fault: number | undefined) => {
    const mark = fault === undefined ? {} : { fault };
    interpreter.recordFault(operation.f, operation.value, {
      ...mark,
      ...killMark(operation.kind),
    });
    operation.apply((f, value, ending) =>
      interpreter.recordFault(f, value, { ...ending, ...mark })
    );
  };
  const keptFaults = options.keepFaults && new Set(options.keepFaults);
  /** The number of the active fault in each cycle. */
  const activeFaults = new Map<FaultCycle, number>();
  for (const cycle of cycles) {
    let active = false;
    let isKept = true;
    const next = () => {
      const gap = faultRandom.float() * 2 * options.nemesisInterval * 1000;
      scheduler.after(gap, () => {
        if (over) return;
        const operation = active ? cycle.end() : cycle.begin();
        if (operation === undefined && !active) return next();
        active = !active;
        if (active) {
          const n = size.faults++;
          isKept = keptFaults?.has(n) ?? true;
          if (isKept) activeFaults.set(cycle, n);
        }
        if (isKept && operation) perform(operation, activeFaults.get(cycle));
        if (!active) activeFaults.delete(cycle);
        next();
      });
    };
    next();
  }
  scriptRunner.begin(
    scheduler,
    (f, value, marks) =>
      interpreter.recordFault(f, value, { byHand: true, ...marks }),
  );
  const endFaults = () => {
    if (over) return;
    over = true;
    for (const cycle of cycles) {
      const operation = cycle.end();
      if (operation) perform(operation, activeFaults.get(cycle));
    }
    scriptRunner.end();
  };
  const sleep = (ms: number) =>
    new Promise<void>((resolve) => scheduler.after(ms, resolve));
  if (idle > 0) await sleep(idle);
  let timeLimit = options.timeLimit * 1000;
  const { recoversWithin, faultScript } = options;
  if (recoversWithin !== undefined && (cycles.length > 0 || faultScript)) {
    scheduler.after(timeLimit, endFaults);
    // A client may need a full timeout before it sends its next request.
    timeLimit += recoversWithin * 1000 + CLIENT_TIMEOUT;
  }
  const keptOps = options.keepOps && new Set(options.keepOps);
  if (driver !== undefined) {
    const { generator } = spec;
    size.mainOperations = await driver.run({
      interpreter,
      generator,
      faults: scriptRunner,
    });
  } else if (options.rate > 0) {
    const pace: Pace = {
      gap: () => 1000 / options.rate,
      timeLimit,
      performs(n) {
        size.mainOperations = n + 1;
        if (n < MAX_STARTS) {
          size.operationStarts.push(interpreter.history.length);
        }
        return keptOps?.has(n) ?? true;
      },
    };
    if (isProbing(options)) await interpreter.openPhase(spec.generator, pace);
    else await interpreter.phase(spec.generator, pace);
  } else {
    await sleep(timeLimit);
  }
  endFaults();
  if (spec.finalGenerator) {
    await sleep(RECOVERY * 1000);
    for (const cycle of cycles) cycle.close?.(true);
    scriptRunner.close(true);
    const pace = {
      gap: spec.finalGap ?? (() => 1),
      timeLimit: spec.finalTimeLimit ?? RECOVERY * 1000,
    };
    await interpreter.phase(spec.finalGenerator, pace);
    const again = spec.lookAgain?.(interpreter.history);
    if (again) {
      await sleep(RECOVERY * 1000);
      await interpreter.phase(again, pace);
    }
  } else if (spec.readBack && isProbing(options)) {
    const reads = new RepeatedReads(spec.readBack(interpreter.history));
    await interpreter.phase(reads, {
      gap: reads.gap,
      timeLimit: RECOVERY * 1000,
    });
  }
  interpreter.close();
}
