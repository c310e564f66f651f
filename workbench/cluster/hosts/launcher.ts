/**
 * The interface through which the simulator uses a kind of node that it cannot
 * import, because that kind needs the operating system.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type History, type Validity } from "@glomers/checkers/history";
import { type Random } from "../clock/random.ts";
import { type VirtualScheduler } from "../clock/scheduler.ts";
import { type ClockOptions } from "../clock/skewed_clock.ts";
import { type LogBudget } from "../output/log_limit.ts";
import { type NodeEvents, type NodeHost } from "./node_host.ts";

/** The settings that the simulator provides for each node. */
export interface HostOptions extends ClockOptions {
  readonly random: Random;
  /** Receives each line of the node's stderr. */
  readonly log: (text: string) => void;
  /** The log budget that all nodes of the run share. */
  readonly logBudget: LogBudget;
  /** Called when a disk sync begins, with its duration in ms. */
  readonly onSync?: (ms: number) => void;
}

/** The part of a run's result that a launcher reviews. */
export interface ReviewedResult {
  readonly valid: Validity;
  readonly findings: readonly Finding[];
}

/** Creates the hosts for the nodes of one simulated run. */
export interface Launcher {
  host(
    id: string,
    scheduler: VirtualScheduler,
    options: HostOptions,
    events: NodeEvents,
  ): NodeHost;
  /**
   * Returns notes on how the limits of the hosts may have affected a result.
   *
   * @throws {UnsupportedError} if such a limit can explain the whole failure
   */
  review(result: ReviewedResult, history: History): string[];
}
