/**
 * What a node needs of its surroundings.
 *
 * @module
 */

import { type Disk } from "./disk.ts";

/**
 * Clock, randomness, network and disk of a node. {@linkcode run} uses those of
 * the machine.
 */
export interface Runtime {
  /** The arguments after the program's name on the command line. */
  readonly args: readonly string[];
  /** The node's clock, in ms. It may jump: use it for durations, not order. */
  now(): number;
  /**
   * Returns an upper bound on how long the message that the node is receiving
   * has waited to be read, in ms.
   *
   * @default messages have not waited
   */
  inputAge?(): number;
  /** A random number in [0, 1). A restarted node must get other numbers. */
  random(): number;
  /** Calls a function once, in about `ms` ms. */
  setTimer(callback: () => void, ms: number): Timer;
  /** Sends a message. Its body is already JSON text. */
  send(src: string, dest: string, body: string): void;
  /** Writes to the node's log. */
  log(text: string): void;
  /** Reports a message that was ignored without an error reply to its sender. */
  warn?(text: string): void;
  /**
   * Opens a node's disk in the folder of `--data-dir`.
   *
   * @default nodes have no disk
   * @throws {DiskError} the disk can't be used
   */
  openDisk?(folder: string, owner: string): Disk;
  /**
   * Shows the node's state to a simulation.
   *
   * @default does nothing
   */
  reveal?(kind: string, state: object): void;
  /**
   * Called whenever the node may have queued promise jobs. A simulation runs
   * these before it goes on.
   *
   * @default does nothing
   */
  onAsync?(): void;
  /**
   * Ends this node after an error that it can't recover from.
   *
   * @default the node goes on
   */
  stop?(why: string): void;
}

/** A timer that can be cancelled. */
export interface Timer {
  /** Cancels the timer, unless it has fired. */
  cancel(): void;
}
