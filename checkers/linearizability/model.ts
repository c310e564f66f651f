/**
 * Sequential specifications: the behavior of an object that is used by one client
 * at a time, which is all that a linearizability check needs.
 *
 * @module
 */

/** An operation as a client saw it. */
export interface Call {
  /** The function, such as `read` or `write`. */
  readonly f: string;
  /** The argument. */
  readonly input: unknown;
  /** The result, or undefined if the operation did not succeed. */
  readonly output: unknown;
  /** The outcome: it took effect (`ok`), did not (`fail`) or may have (`info`). */
  readonly type: "ok" | "fail" | "info";
  /** The error of a failed or indeterminate operation. */
  readonly error?: unknown;
  /** The client that invoked the operation. */
  readonly process: number | string;
}

/**
 * A sequential object: a state, and the effect of operations on it. `step` must be
 * pure, and states and operations must not be mutated.
 *
 * Only `name`, `init` and `step` are required. Operations are {@linkcode Call}s
 * unless the model converts them ({@linkcode HistoryModel}). Failed calls are
 * omitted. An indeterminate call has an undefined `output`, and may take effect
 * at any time after its invocation, or never.
 */
export interface Model<State, Operation = Call> {
  /** The name that messages use. */
  readonly name: string;
  /**
   * The functions of the object, such as `["read", "write"]`. A history with any
   * other function is rejected.
   *
   * @default any function
   */
  readonly functions?: readonly string[];
  /** The state before the first operation. */
  readonly init: State;
  /** Returns the state after an operation, or undefined if it is impossible. */
  step(state: State, operation: Operation): State | undefined;
  /**
   * Returns the part of the object that an operation affects. Each part must have
   * its own state, starting at `init`, and is checked separately (Horn and
   * Kroening, "Faster Linearizability Checking via P-Compositionality", FORTE
   * 2015).
   */
  partition?(operation: Operation): unknown;
  /**
   * Returns a key that is equal exactly for equal states.
   *
   * @default the state's JSON, or the state itself if it is a string or number
   */
  key?(state: State): string | number;
  /**
   * Checks whether an operation never changes the state. The search places such
   * operations as soon as they fit, which saves much work.
   *
   * @default false
   */
  isRead?(operation: Operation): boolean;
  /**
   * A state that represents all states that no remaining operation distinguishes,
   * such as the values of a register that are never read again. It must differ
   * from `init` and from every state that `step` reaches from other states. It
   * enables pruning with {@linkcode result} and {@linkcode mayLeadTo}.
   *
   * An update that is possible in this state must be possible in every state.
   */
  readonly lost?: State;
  /**
   * Returns the state after an operation, or undefined if that depends on the
   * previous state.
   *
   * @default undefined
   */
  result?(operation: Operation): State | undefined;
  /**
   * Returns false if an operation is impossible in a state and in every state
   * reachable from it by operations without a {@linkcode result}. If it returns
   * true, an operation that is possible in the {@linkcode lost} state must be
   * possible in all of those states.
   *
   * @default true
   */
  mayLeadTo?(state: State, operation: Operation): boolean;
  /**
   * Returns the only state in which an operation is possible, if there is just
   * one. {@linkcode mayLeadTo} must then be true for that state alone.
   *
   * @default undefined
   */
  onlyIn?(operation: Operation): State | undefined;
  /**
   * Describes an operation in the past tense, such as `wrote 5`.
   *
   * @default its JSON
   */
  describe?(operation: Operation): string;
  /**
   * Describes a state in the present tense, such as `the value is 5`.
   *
   * @default `the state is`, followed by its JSON
   */
  describeState?(state: State): string;
}

/** A model that converts the calls of a history to its own operations. */
export interface HistoryModel<State, Operation>
  extends Model<State, Operation> {
  /**
   * Converts a call, or returns undefined to omit it. This decides what an
   * indeterminate call may have done, and whether a failed call is an observation.
   * The search distinguishes operations that differ in any field, so the result
   * should contain only the fields that `step` reads.
   *
   * @throws {TypeError} if the model has no such operation
   */
  operation(call: Call): Operation | undefined;
  /**
   * Decides special cases without a search.
   *
   * @internal
   * @returns undefined for other cases
   */
  shortcut?(intervals: readonly Interval<Operation>[]): Shortcut | undefined;
}

/** A verdict that needs no search. */
export interface Shortcut {
  readonly linearizable: boolean;
  /** The violation, such as `1 was dequeued twice`. */
  readonly why: string;
  /** The operations that show the violation, as indices of the intervals. */
  readonly stuck: readonly number[];
}

/** An operation with its invocation and completion, as increasing numbers. */
export interface Interval<Operation> {
  readonly operation: Operation;
  readonly begin: number;
  /** Undefined for an indeterminate operation, which may take effect at any later time. */
  readonly end: number | undefined;
}
