/**
 * Declares the operations of a model, which guide how `normalize` reads a
 * history.
 *
 * @module
 */

interface Declared {
  /** The value of a completed operation as JSON, for the docs only. */
  readonly example?: string;
  /** Other names for the operation, in lower case without punctuation. */
  readonly aliases?: readonly string[];
  /** The step that the operation is equivalent to, in a transactional model. */
  readonly asStep?: string;
}

/** An operation that returns a value. Its only argument is its key. */
export interface Query extends Declared {
  readonly kind: "query";
  /**
   * The shape of the result. An `id` is any value but `null`, and `balances`
   * are the integers of several accounts.
   */
  readonly result: "any" | "id" | "integer" | "list" | "balances";
  /** Whether it removes the result from the object, as a dequeue does. */
  readonly removes?: boolean;
}

/** An operation that changes the object according to its argument. */
export interface Update extends Declared {
  readonly kind: "update";
  /**
   * The shape of the argument. A `holder` is optional and identifies the client
   * of a lock.
   */
  readonly argument: "any" | "integer" | "from-to" | "transfer" | "holder";
  /**
   * The meaning of a result other than the argument itself.
   *
   * - `acknowledgement`: `false` is a failure.
   * - `length`: the same, and an integer is the new length.
   * - `count`: an integer or boolean counts elements, and is never a failure.
   * - `sum`: the same, but an integer may be the value of the counter.
   * - `decision`: `false` or 0 means that the operation was refused.
   * - `fence`: `false` is a refusal, and an integer is a fencing token.
   */
  readonly result:
    | "acknowledgement"
    | "length"
    | "count"
    | "sum"
    | "decision"
    | "fence";
  /** Aliases whose argument is 1 unless one is given, such as `incr`. */
  readonly increments?: readonly string[];
}

/** An operation that removes its key. It is checked as a write of `null`. */
export interface Deletion extends Declared {
  readonly kind: "deletion";
  /** The update that it is equivalent to. */
  readonly write: string;
  /** The query that it is equivalent to if the key was not found. */
  readonly read: string;
}

/** An operation whose value is a list of steps `[name, key, value]`. */
export interface Transaction extends Declared {
  readonly kind: "transaction";
  /** The names of the steps that read. */
  readonly reads: readonly string[];
  /** The names of the steps, each with its aliases. */
  readonly steps: Readonly<Record<string, readonly string[]>>;
}

/** An operation whose values only its checker can interpret. */
export interface Opaque extends Declared {
  readonly kind: "opaque";
  /** The shape of the result, if it is known. `steps` is also the argument's. */
  readonly result?: "list" | "steps" | "balances";
}

export type OperationSchema = Query | Update | Deletion | Transaction | Opaque;

/** The operations of a model. */
export interface Schema {
  readonly operations: Readonly<Record<string, OperationSchema>>;
  /**
   * Whether operations name an object by a key.
   *
   * - `optional`: the history has one object, or one per key.
   * - `required`: every query and update has a key.
   * - `inside`: keys are part of the values, as in a transaction's steps.
   * - `none`: the model has exactly one object.
   */
  readonly keys: "optional" | "required" | "inside" | "none";
  /** Whether values may be `[version, value]`, as in Jepsen's test of etcd. */
  readonly versions?: boolean;
}

export function isCompareAndSet(schema: OperationSchema): boolean {
  return schema.kind === "update" && schema.argument === "from-to";
}

/** Returns the example of each documented operation. */
export function examplesOf(schema: Schema | undefined): Record<string, string> {
  return Object.fromEntries(
    Object.entries(schema?.operations ?? {}).flatMap(([name, { example }]) =>
      example === undefined ? [] : [[name, example]]
    ),
  );
}
