/**
 * The errors that end a run or a command with a message for the user.
 *
 * @module
 */
import { RunError } from "@glomers/common";

/** A node exited or crashed during a run. */
export class NodeExited extends RunError {
  /** @param at the time of the exit, in ms */
  constructor(message: string, readonly node: string, readonly at: number) {
    super(message);
  }
}

/** A node did not answer a request without which the run cannot go on. */
export class NotAnswered extends RunError {}

/**
 * A configuration error that would make every run fail, such as an invalid flag
 * for a node.
 */
export class UnusableError extends RunError {
  override readonly name: string = "UnusableError";
}

/** The simulator cannot run a node that may work as a real process. */
export class UnsupportedError extends UnusableError {
  override readonly name = "UnsupportedError";
}

/** A node never waits, so virtual time cannot advance on any host. */
export class NodeStuck extends UnsupportedError {}

/**
 * The Python host cannot control a run, although the tracer may. The message is
 * a clause that gives the reason.
 */
export class UncontrolledError extends UnsupportedError {}

/** A message was addressed to a name that the network does not have. */
export class UnknownDestination extends TypeError {}

/** A message was sent to a receiver whose queue is full. */
export class ReceiverFlooded extends RangeError {}
