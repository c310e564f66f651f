/**
 * The options that determine a run. They are plain data that can be serialized
 * as JSON.
 *
 * @module
 */
import { type FaultScript } from "./nemeses/fault_script.ts";

/** Everything that determines a run, except for the node program. */
export interface RunOptions {
  /** A built-in name, or the absolute path of a user's module. */
  readonly workload: string;
  /**
   * The values of the workload-specific flags, keyed by their names in camel
   * case.
   */
  readonly own: Readonly<Record<string, unknown>>;
  /** Arguments for the node. */
  readonly args: readonly string[];
  readonly nodeIds: readonly string[];
  /** Number of clients. */
  readonly concurrency: number;
  /** The duration of the load, in seconds. */
  readonly timeLimit: number;
  /** Operations per second, across all clients. */
  readonly rate: number;
  /** Mean latency in ms. */
  readonly latency: number;
  /** A built-in name, or the absolute path of a user's module. */
  readonly latencyDist: string;
  readonly delivery: "maelstrom" | "independent";
  /** The number of messages that are queued for a node that is down. */
  readonly downQueue: number | "unbounded";
  readonly pLoss: number;
  readonly pDuplicate: number;
  /**
   * Whether each node has a disk and receives the argument `--data-dir data`.
   */
  readonly disk: boolean;
  /** Whether a kill erases the node's disk. */
  readonly wipe: boolean;
  /** The nemeses, as built-in names or absolute paths of users' modules. */
  readonly nemesis: readonly string[];
  /** Mean seconds between faults. */
  readonly nemesisInterval: number;
  readonly availability: number | "total" | undefined;
  /**
   * The time after the last fault by which every node must serve clients, in
   * seconds.
   */
  readonly recoversWithin: number | undefined;
  /** Whether to report the verdict that Maelstrom would give. */
  readonly asMaelstrom: boolean;
  readonly logStderr: boolean;
  readonly logNetSend: boolean;
  readonly logNetRecv: boolean;
  readonly seed: string;
  /** The largest jump of a simulated node's clock, in ms. 0 disables skew. */
  readonly clockSkew: number;
  /** The mean duration of a sync on a simulated disk, in ms. */
  readonly diskLatency: number;
  /** The capacity of each simulated disk, in bytes. */
  readonly diskSize: number | "unbounded";
  /** The probability that a kill flips a bit on the node's simulated disk. */
  readonly pCorrupt: number;
  /**
   * The probability that a nemesis's kill is a process crash and not a power
   * failure. Undefined, as in runs stored by earlier releases, means 0.
   */
  readonly pCrash: number | undefined;
  /** The indices of the operations to perform. Final operations always run. */
  readonly keepOps: readonly number[] | undefined;
  /**
   * The indices of the faults to inject. Keeping a fault also keeps the action
   * that ends it.
   */
  readonly keepFaults: readonly number[] | undefined;
  /**
   * Scripted faults, which are injected in addition to those of the nemeses.
   */
  readonly scriptOfFaults: FaultScript | undefined;
  /** The expected hash of the journal, if this run is a replay. */
  readonly journalHash: string | undefined;
}

/** A run under virtual time. */
export interface SimulatedRun extends RunOptions {
  /** Absolute path of the module whose default export is a node's program. */
  readonly program: string;
}

/** Converts a bound to a number, with Infinity for "unbounded". */
export const boundOf = (bound: number | "unbounded"): number =>
  bound === "unbounded" ? Infinity : bound;

/** The folder for a node's files, relative to its working directory. */
export const DATA_FOLDER = "data";

/** Returns the command-line arguments of a node. */
export function nodeArguments({ args, disk }: RunOptions): readonly string[] {
  return disk ? [...args, "--data-dir", DATA_FOLDER] : args;
}
