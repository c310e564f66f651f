/**
 * Types that describe the operations of a model. `normalize` uses these
 * descriptions to interpret a history.
 *
 * @module
 */

interface Declared {
  /**
   * An example of a completed operation's value, as JSON. It is used only in
   * the documentation.
   */
  readonly example?: string;
  /** Other names for the operation, in lower case without punctuation. */
  readonly aliases?: readonly string[];
  /**
   * In a transactional model, the name of the transaction step that is
   * equivalent to this operation.
   */
  readonly asStep?: string;
}

/** An operation that returns a value. Its only argument is its key. */
export interface Query extends Declared {
  readonly kind: "query";
  /**
   * The shape of the result. `id` means any value except `null`, and `balances`
   * means an integer for each of several accounts.
   */
  readonly result: "any" | "id" | "integer" | "list" | "balances";
  /**
   * Whether the operation removes the returned value from the object, as a
   * dequeue does.
   */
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
   * The meaning of a result that is not simply a copy of the argument.
   *
   * - `acknowledgement`: `false` means that the operation failed.
   * - `length`: `false` means failure, and an integer is the new length.
   * - `count`: the number of affected elements. Even 0 or `false` is a success.
   * - `sum`: like `count`, but an integer may be the value of the counter.
   * - `decision`: `false` or 0 means that the operation was rejected.
   * - `fence`: `false` is a rejection, and an integer is a fencing token.
   */
  readonly result:
    | "acknowledgement"
    | "length"
    | "count"
    | "sum"
    | "decision"
    | "fence";
  /** Aliases, such as `incr`, whose argument defaults to 1. */
  readonly increments?: readonly string[];
}

/**
 * An operation that removes its key. It is checked as a write of `null`, unless
 * it reports whether the key existed.
 */
export interface Deletion extends Declared {
  readonly kind: "deletion";
  /** The name of the update operation to which the deletion is converted. */
  readonly write: string;
  /**
   * The name of the query to which the deletion is converted if the key was not
   * found.
   */
  readonly read: string;
}

/** An operation whose value is a list of steps `[name, key, value]`. */
export interface Transaction extends Declared {
  readonly kind: "transaction";
  /** The names of the steps that read. */
  readonly reads: readonly string[];
  /** The names of the steps, each with its aliases. */
  readonly steps: Readonly<Record<string, readonly string[]>>;
  /**
   * The names of a step that deletes its key, and the step that writes null.
   */
  readonly deletion?: {
    readonly names: readonly string[];
    readonly write: string;
  };
}

/**
 * An operation whose argument and result can be interpreted only by the model's
 * checker.
 */
export interface Opaque extends Declared {
  readonly kind: "opaque";
  /**
   * The shape of the result, if it is known. If it is `steps`, the argument is
   * also a list of steps. A `recorded` result is passed on as it is.
   */
  readonly result?: "list" | "steps" | "balances" | "recorded";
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
  /** Whether the model checks what writes observed. */
  readonly observes?: boolean;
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
