/**
 * The parts of a simulation that all hosts under virtual time use.
 *
 * @module
 */
import { print } from "@glomers/terminal";
import { Random } from "@glomers/common/random";
import { type VirtualScheduler } from "../clock/scheduler.ts";
import { type ClockOptions } from "../clock/skewed_clock.ts";
import { environmentRandom } from "../clock/timed_random.ts";
import { type DiskOptions } from "../disk/simulated_disk.ts";
import { type Observer } from "../state/invariants/invariants.ts";
import { type LogBudget } from "./output/log_limit.ts";
import { boundOf, type RunOptions } from "../options/run_options.ts";
import { type ThreadTiming, threadTiming } from "./thread_timing.ts";
import { type NodeEvents } from "./node_host.ts";

/** The surroundings of the nodes of one simulated run. */
export interface VirtualWorld {
  readonly run: RunOptions;
  readonly scheduler: VirtualScheduler;
  /** The log budget that all nodes of the run share. */
  readonly logBudget: LogBudget;
  /** Makes the paths in a stack trace refer to the user's source files. */
  readonly mapPaths: (trace: string) => string;
  /** Returns the observer of the state that a node exposes with `reveal`. */
  readonly observerOf: (id: string) => Observer;
  /** Receives the nodes' logs, with the virtual time in ms. */
  readonly log?: (id: string, text: string, time: number) => void;
  /** Called when a disk sync begins, with its duration in ms. */
  readonly onSync?: (id: string, ms: number) => void;
  /** Called when a write does not fit on a disk. */
  readonly onDiskFull?: (id: string, time: number) => void;
}

/** The settings that the simulator provides for each node. */
export interface HostOptions extends ClockOptions, ThreadTiming {
  readonly random: Random;
  /** Receives each line of the node's stderr. */
  readonly log: (text: string) => void;
  readonly logBudget: LogBudget;
  /** Called when a disk sync begins, with its duration in ms. */
  readonly onSync?: (ms: number) => void;
  readonly onFull?: DiskOptions["onFull"];
}

/** Returns the settings of one node, and the events that its host reports. */
export function connectNode(
  { run, scheduler, logBudget, mapPaths, log, onSync, onDiskFull }:
    VirtualWorld,
  id: string,
  runEvents: NodeEvents,
): { options: HostOptions; events: NodeEvents } {
  const logged = (text: string) => runEvents.logged?.(mapPaths(text));
  const options: HostOptions = {
    random: environmentRandom(run, () => scheduler.now()).fork(id),
    ...threadTiming(run, id),
    clockSkewMs: run.clockSkewMs,
    jumps: (run.faultScript?.steps ?? []).filter((step) => step.do === "skew")
      .filter(({ node }) => node === id).toSorted((a, b) => a.at - b.at),
    log: (text) => {
      log?.(id, text, scheduler.now());
      // An untyped program may log any value.
      logged(`${text}`);
      if (run.logStderr) print("stderr", `${id}: ${text}`);
    },
    logBudget,
    onSync: onSync && ((ms) => onSync(id, ms)),
    onFull: () => onDiskFull?.(id, scheduler.now()),
  };
  return { options, events: { ...runEvents, logged } };
}

/** Returns the properties of a node's simulated disk. */
export const diskOf = (
  run: RunOptions,
  { onSync, onFull }: HostOptions,
): DiskOptions => ({
  ...run,
  diskLatency: run.diskLatencyMs,
  diskSize: boundOf(run.diskSize),
  onSync,
  onFull,
});

const MAX_IDLE = 1000;

/**
 * Returns the random delay before clients start sending requests to compiled
 * nodes, in ms. Without this delay, the nodes' periodic timers would fire at
 * the exact moment when the faults end, regardless of the seed.
 */
export const randomIdle = ({ seed }: RunOptions): number =>
  MAX_IDLE * new Random(seed).fork("idle").float();
