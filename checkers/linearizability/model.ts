/**
 * What an object does when it is used by one client at a time: all that a
 * check of linearizability needs to know of it.
 *
 * @module
 */

/** An operation as a client saw it. */
export interface Call {
  /** What was done: `read`, `write`, ... */
  readonly f: string;
  /** What was asked. */
  readonly input: unknown;
  /** What was answered; undefined if nobody knows. */
  readonly output: unknown;
  /** `ok`: it happened; `fail`: it did not; `info`: nobody knows. */
  readonly type: "ok" | "fail" | "info";
  /** Why it failed, or why its fate is unknown. */
  readonly error?: unknown;
  /** Whose operation it is. */
  readonly process: number | string;
}

/**
 * A sequential object: a state, and what operations make of it. `step` must be
 * pure, and neither states nor operations may be changed once made.
 *
 * Only `name`, `init` and `step` are needed. The operations of a history are
 * {@linkcode Call}s, if nothing else is said ({@linkcode HistoryModel}): what
 * failed is left out; what has an unknown fate has an `output` of undefined, and
 * may happen at any time after its invocation, or never.
 */
export interface Model<State, Operation = Call> {
  /** For messages. */
  readonly name: string;
  /**
   * All that can be asked of the object, such as `["read", "write"]`. A history
   * with other operations is refused.
   *
   * @default anything
   */
  readonly functions?: readonly string[];
  /** The state before the first operation. */
  readonly init: State;
  /** The state after an operation, or undefined if it can't happen there. */
  step(state: State, operation: Operation): State | undefined;
  /**
   * The part of the object that an operation concerns, if each part has a
   * state of its own that begins with `init`: parts are checked one by one
   * (Horn and Kroening, "Faster Linearizability Checking via
   * P-Compositionality", FORTE 2015).
   */
  partition?(operation: Operation): unknown;
  /**
   * The same for equal states, another for others.
   *
   * @default the state's JSON, or the state itself if it's a string or number
   */
  key?(state: State): string | number;
  /**
   * Whether an operation never changes any state in which it can happen. Such
   * operations are placed as soon as they fit, which saves much search.
   *
   * @default no operation
   */
  isRead?(operation: Operation): boolean;
  /**
   * A state that stands for all that nobody will tell apart any more, because
   * whatever could is over: for a register, a value that nobody reads later.
   * `init` and what `step` gives are other states, unless they come from this
   * one. With {@linkcode result} and {@linkcode mayLeadTo} it lets the search
   * look ahead; without it, neither is used.
   *
   * What can happen in this state, and is no read, can happen in all.
   */
  readonly lost?: State;
  /**
   * The state after an operation, where it is the same whatever the state was
   * before; undefined if it depends.
   *
   * @default undefined
   */
  result?(operation: Operation): State | undefined;
  /**
   * False if an operation can't happen in a state, nor in any that comes of it
   * without an operation that has a {@linkcode result}. An operation that can
   * happen in the {@linkcode lost} state must be able to happen in all of those
   * if this is true.
   *
   * @default always true
   */
  mayLeadTo?(state: State, operation: Operation): boolean;
  /**
   * The only state in which an operation can happen, if there is but one: then
   * {@linkcode mayLeadTo} must be true of it alone.
   *
   * @default undefined
   */
  onlyIn?(operation: Operation): State | undefined;
  /**
   * An operation in words, as what happened: `wrote 5`.
   *
   * @default its JSON
   */
  describe?(operation: Operation): string;
  /**
   * A state in words, as what is: `the value is 5`.
   *
   * @default `the state is`, and its JSON
   */
  describeState?(state: State): string;
}

/** A model that says what the operations of a history are to it. */
export interface HistoryModel<State, Operation>
  extends Model<State, Operation> {
  /**
   * What a call asks of the model, or undefined if it tells nothing: then it is
   * left out. It decides what calls of unknown fate may have done, and whether
   * failed ones say anything. What differs here is another operation to the
   * search, so it should keep no more than `step` looks at.
   *
   * @throws {TypeError} the model knows no such operation
   */
  operation(call: Call): Operation | undefined;
  /**
   * Decides special cases without a search.
   *
   * @internal
   * @returns undefined for others
   */
  shortcut?(intervals: readonly Interval<Operation>[]): Shortcut | undefined;
}

/** What is known of a history without a search. */
export interface Shortcut {
  readonly linearizable: boolean;
  /** What is wrong, in words: `1 was dequeued twice`. */
  readonly why: string;
  /** Who shows it, as indices of the intervals. */
  readonly stuck: readonly number[];
}

/** An operation by its ends, as numbers that grow with time. */
export interface Interval<Operation> {
  readonly operation: Operation;
  readonly begin: number;
  /** Undefined if nobody knows whether it happened: it may at any time later. */
  readonly end: number | undefined;
}
