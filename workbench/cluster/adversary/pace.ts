/**
 * Draws the choices that stay the same throughout a paced run. A bug often needs
 * the same kind of step several times, and none of the other kinds.
 *
 * @module
 */
import { Random } from "@glomers/common/random";
import { type FaultPlan, permits } from "./fault_plan.ts";
import { randomSubset } from "./tactics.ts";

export interface Pace {
  /** The probability that a phase waits for a rare event instead of progress. */
  readonly rareShare: number;
  /** The probability that a rare event ends such a phase. */
  readonly triggerChance: number;
  /** The probability that the node of that event restarts. */
  readonly restartChance: number;
  /**
   * The nodes that restart: the node of the event, sometimes its whole group, or
   * the same node again until it has served a client.
   */
  readonly restarts: "node" | "group" | "recovering";
  /** The probability that a phase isolates the leader instead of any node. */
  readonly leaderChance: number;
  /** Whether isolated nodes are paused. */
  readonly pauses: boolean;
  /**
   * The messages that arrive late.
   *
   * - `random`: any message, after a random delay.
   * - `type`: the rare messages of one type, after the cluster has made progress.
   * - `answers`: rare answers, when a node sends the same kind of request again.
   */
  readonly late: "none" | "random" | "type" | "answers";
  /** The longest random delay, in units of the time scale. */
  readonly maxDelay: number;
  /** Returns whether the rare messages of a shape may arrive late. */
  readonly keepsShape: (shape: number) => boolean;
  /** Whether copies of those messages are held back instead of the originals. */
  readonly keepsCopies: boolean;
}

export function drawPace(plan: FaultPlan, hasDisks: boolean): Pace {
  const random = new Random(plan.seed).fork("pace");
  return {
    rareShare: random.pick([0.25, 0.25, 0.5, 0.8]),
    triggerChance: random.logUniform(0.07, 0.5),
    restartChance: permits(plan, "kill") ? random.pick([0, 0.4, 0.8]) : 0,
    // A cluster without disks would not recover from overlapping restarts.
    restarts: hasDisks
      ? random.pick(["node", "group", "recovering"])
      : "recovering",
    leaderChance: random.pick([0, 0.5, 0.9, 0.9]),
    pauses: permits(plan, "pause") && random.chance(0.15),
    late: permits(plan, "delay")
      ? random.pick(["none", "random", "type", "answers"])
      : "none",
    maxDelay: random.logUniform(0.3, 8),
    keepsShape: randomSubset(random, random.pick([0.3, 0.7])),
    keepsCopies: permits(plan, "duplicate") && random.chance(0.6),
  };
}
