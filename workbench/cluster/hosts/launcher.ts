/**
 * The interface between a run and the five kinds of node host. Each folder next
 * to this file implements it.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type History, type Validity } from "@glomers/checkers/history";
import { type Cluster } from "./cluster.ts";
import { type NodeEvents, type NodeHost } from "./node_host.ts";

/** The part of a run's result that a launcher reviews. */
export interface ReviewedResult {
  readonly valid: Validity;
  readonly findings: readonly Finding[];
}

/** Creates the hosts for the nodes of one run. */
export interface Launcher {
  host(id: string, events: NodeEvents): NodeHost;
  /** How long the clients wait before they begin, in ms. @default 0 */
  readonly idle?: number;
  /** Called when all nodes have answered `init`. */
  afterBoot?(cluster: Cluster): Promise<void>;
  /** Called after each event of a simulation. */
  afterEvent?(): void;
  /**
   * Returns notes on how the limits of simulated hosts may have affected a
   * result. This function is kept without its launcher, so that the nodes'
   * memory can be freed while the history is checked.
   *
   * @throws {UnsupportedError} if such a limit can explain the whole failure
   */
  readonly review?: (result: ReviewedResult, history: History) => string[];
}
