/**
 * The plan from which an adversary derives the faults of one run.
 *
 * @module
 */

/** The kinds of fault that act on nodes or links. */
export type ClusterFaultKind = "kill" | "pause" | "partition" | "membership";

/** The kinds of fault that act on messages between servers. */
export type MessageFaultKind = "delay" | "drop" | "duplicate";

/** A kind of fault that an adversary can inject. */
export type FaultKind = ClusterFaultKind | MessageFaultKind;

/** A part of a run in which the faults derive from one seed. */
export interface Phase {
  /** The virtual time at which the phase begins, in ms. */
  readonly from: number;
  readonly seed: string;
  /** A node at which a fault is aimed as soon as the phase begins. */
  readonly target?: string;
}

/**
 * The input of an adversary. A plan is plain data, and a run with the same
 * options and the same plan has the same faults.
 */
export interface FaultPlan {
  /** The kinds of fault that may be injected. */
  readonly kinds: readonly FaultKind[];
  /**
   * The kinds that are drawn but not injected. Shrinking uses this list,
   * because changing `kinds` would change all other faults too. @default none
   */
  readonly disabled?: readonly FaultKind[];
  /** The probability that a kill is a process crash. */
  readonly pCrash: number;
  /**
   * The largest number of kills, if restarting a node is slow. @default none
   */
  readonly maxKills?: number;
  /**
   * The largest shares of the messages between servers to drop or duplicate.
   */
  readonly maxShares: Readonly<Record<"drop" | "duplicate", number>>;
  /**
   * The time scale of the faults, in ms. It is the planned length of the load.
   */
  readonly horizon: number;
  /** Whether faults are aimed at events, in addition to random times. */
  readonly isAimed: boolean;
  /** The phases, in chronological order. */
  readonly phases: readonly Phase[];
}

export function isMessageFault(kind: FaultKind): kind is MessageFaultKind {
  return kind === "delay" || kind === "drop" || kind === "duplicate";
}
