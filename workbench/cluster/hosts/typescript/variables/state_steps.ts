/**
 * The record of how a node's variables change during a run.
 *
 * @module
 */
import { type SourceLocation } from "@glomers/checkers/findings";

/** A change of one variable, or of a part of one. The values are JSON. */
export interface VariableChange {
  /** The variable's name, followed by keys and indices, as in `["log", 3]`. */
  readonly path: readonly (string | number)[];
  /** The old value. It is absent if the part was added. */
  readonly before?: unknown;
  /** The new value. It is absent if the part was removed. */
  readonly after?: unknown;
  /** The full paths of the lists in or directly around the part that are sets. */
  readonly sets?: readonly (readonly (string | number)[])[];
}

/** The changes that one event made to a node's variables. */
export interface StateStep {
  /** The virtual time, in ms. */
  readonly time: number;
  readonly node: string;
  /**
   * The event. The changes of a `start` begin from no variables at all. Those of
   * a `print` come from lines on stderr, which do not name their cause.
   */
  readonly event: "start" | "message" | "timer" | "print";
  /** The journal ID of the message that was handled. */
  readonly message?: number;
  /**
   * The source line at which the handler began or resumed, or at which the timer
   * was set. The changes may have been made on other lines.
   */
  readonly location?: SourceLocation;
  readonly changes: readonly VariableChange[];
}

/** The beginning of a node's work on an event, even if it changes nothing. */
export interface Activation
  extends Pick<StateStep, "time" | "node" | "message" | "location"> {
  /** The event. A `continuation` runs promise jobs that have no single cause. */
  readonly trigger: "message" | "timer" | "disk" | "continuation";
}

/** The local variables of one call, with the last line that it has reached. */
export interface CallVariables extends SourceLocation {
  /** The name of the function. */
  readonly name: string;
  readonly values: Readonly<Record<string, unknown>>;
}

/** The calls that have run most recently during an event. */
export interface Locals extends Omit<Activation, "trigger"> {
  readonly calls: readonly CallVariables[];
}

/** A recipient of local variables. */
export interface LocalsListener {
  /** The virtual times of the events to record, in ms. */
  readonly times: ReadonlySet<number>;
  beforeSend(locals: Locals): void;
  afterEvent(locals: Locals): void;
}
