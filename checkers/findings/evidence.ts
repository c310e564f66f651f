/**
 * The count of a type of anomaly, and the data for its diagrams.
 *
 * @module
 */

/** A type of violation, or a problem that makes the verdict unknown. */
export interface Anomaly {
  /** The name of the anomaly, such as `lost` or `G1a`. */
  readonly type: string;
  /** The number of occurrences. */
  readonly count: number;
  /** Explanations of some of the occurrences, one paragraph each. */
  readonly explanation?: readonly string[];
  /** The history indices of operations that demonstrate the anomaly. */
  readonly operations?: readonly number[];
}

/**
 * An edge of a dependency cycle, which orders one operation before the next.
 */
export interface CycleStep {
  /**
   * The history index of the operation that precedes the next step's operation.
   */
  readonly operation: number;
  /** The type of dependency: `ww`, `wr`, `rw`, `process` or `realtime`. */
  readonly kind: string;
  /**
   * An explanation of the dependency. In this text, `T1` refers to the
   * operation of the cycle's first step.
   */
  readonly why: string;
  /**
   * The key that both operations access. It is absent for `process` and
   * `realtime` edges.
   */
  readonly key?: unknown;
  /** The value that the earlier operation wrote to the key or read from it. */
  readonly value?: unknown;
  /** The value that the later operation wrote in place of `value`, if any. */
  readonly next?: unknown;
}

/** The data that a diagram of a finding needs in addition to the history. */
export type Evidence =
  /**
   * A dependency cycle. Each step precedes the next, and the last precedes the
   * first.
   */
  | {
    readonly kind: "cycle";
    readonly anomaly: string;
    readonly steps: readonly CycleStep[];
  }
  /**
   * The longest valid linearization of a key's operations, as history indices.
   */
  | {
    readonly kind: "linearization";
    readonly key: unknown;
    readonly order: readonly number[];
    /** The number of operations that were omitted from the start of `order`. */
    readonly omitted: number;
    /** The operations that cannot be linearized after `order`. */
    readonly stuck: readonly number[];
  }
  /** Operations that demonstrate an anomaly on one key. */
  | {
    readonly kind: "operations";
    readonly anomaly: string;
    /** An explanation of the anomaly. */
    readonly why: string;
    readonly operations: readonly number[];
    readonly key: unknown;
    /**
     * The values that are involved. If this field is absent, all values are
     * involved.
     */
    readonly values?: readonly unknown[];
    /** The offset that is involved, if the key is a log. */
    readonly offset?: unknown;
  };
