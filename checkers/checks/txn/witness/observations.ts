/**
 * Defines the input of the search for a witness.
 *
 * @module
 */
import { type ListVersions } from "../list/versions.ts";
import { type Transactions } from "../transactions.ts";

/**
 * The observations of the clients. No version has more than one writer, and no
 * transaction wrote null to a register.
 */
export interface Observations {
  readonly txns: Transactions;
  /**
   * A flag per transaction, which is 1 if the transaction committed or if
   * another transaction observed one of its writes.
   */
  readonly happened: Uint8Array;
  /** The writer of each version, or a negative number if it has none. */
  readonly writer: Int32Array;
  /** The unwritten versions, such as 0, that represent the initial state. */
  readonly zeros: ReadonlySet<number>;
  /** The order of appends. It is undefined if the keys are registers. */
  readonly lists: Pick<ListVersions, "place" | "previous"> | undefined;
}

/** The time order that a witness must respect. */
export type TimeOrder = "realtime" | "process" | "any";
