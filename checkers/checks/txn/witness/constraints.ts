/**
 * Translates transactions on registers or lists, under serializability or
 * snapshot isolation, into one problem: order a set of atomic *moments* so that
 * no version is overwritten before all of its readers have run.
 *
 * Under serializability, each transaction is one moment. Under snapshot
 * isolation, a transaction reads at its begin and writes at its commit. For
 * each key that it writes, its begin also writes an auxiliary lock key, which
 * its commit reads, so that two writers of a key cannot overlap (Biswas and
 * Enea, On the Complexity of Checking Transactional Consistency, OOPSLA 2019).
 *
 * The translation only guides the search. It ignores some of what the clients
 * observed, so an order proves nothing until `replay.ts` has accepted it.
 *
 * @module
 */
import { IntList } from "../../dependencies/graph.ts";
import { Status } from "../../../findings/anomalies.ts";
import { UNSEEN } from "../list/versions.ts";
import { type SolverLevel } from "../solver/problem.ts";
import { NIL } from "../transactions.ts";
import { type Observations } from "./observations.ts";

/** The placeholder for a missing moment. */
export const NONE = -1;

/**
 * A list of integers for each of several rows. Row `i` consists of the items
 * from `start[i]` up to, but not including, `start[i + 1]`.
 */
interface Rows {
  readonly start: Int32Array;
  readonly items: Int32Array;
}

/**
 * The constraints on an order of moments. Keys and versions have the same
 * numbers as in `Transactions`. The numbers after those belong to locks and to
 * initial versions.
 */
export interface Constraints {
  /**
   * The number of moments per transaction. The moments of transaction `t` are
   * numbered consecutively from `t * momentsPerTxn`.
   */
  readonly momentsPerTxn: number;
  /** The moments that must precede each moment, regardless of timing. */
  readonly predecessors: Rows;
  /** The versions that each moment reads. */
  readonly reads: Rows;
  /** The moments that read each version. */
  readonly readers: Rows;
  /** The versions that each moment writes, at most one per key. */
  readonly writes: Rows;
  /** The key of each entry of `writes.items`. */
  readonly writtenKeys: Int32Array;
  readonly keyCount: number;
  /** The initial version of key 0. The other initial versions follow it. */
  readonly firstInitial: number;
}

/**
 * Returns the constraints, or undefined if a transaction observed a version
 * whose writer did not take effect.
 */
export function constraintsOf(
  observations: Observations,
  level: SolverLevel,
): Constraints | undefined {
  return new Translation(observations, level).run();
}

class RowsBuilder {
  readonly items: IntList;
  readonly #start: Int32Array;
  #rows = 0;

  constructor(rows: number, expectedItems: number) {
    this.items = new IntList(expectedItems);
    this.#start = new Int32Array(rows + 1);
  }

  endRow(): void {
    this.#rows++;
    this.#start[this.#rows] = this.items.length;
  }

  build(): Rows {
    return { start: this.#start, items: this.items.view() };
  }
}

class Translation {
  readonly #momentsPerTxn: number;
  readonly #keyCount: number;
  readonly #firstInitial: number;
  readonly #predecessors: RowsBuilder;
  readonly #reads: RowsBuilder;
  readonly #writes: RowsBuilder;
  readonly #writtenKeys: IntList;
  /** The latest transaction that accessed each key. */
  readonly #accessedBy: Int32Array;
  /** The latest transaction that wrote each key. */
  readonly #writtenBy: Int32Array;
  /** The version that this writer wrote last. */
  readonly #finalVersion: Int32Array;
  /** The distinct keys that the current transaction writes. */
  readonly #ownKeys = new IntList();
  #isPossible = true;

  constructor(private readonly observations: Observations, level: SolverLevel) {
    const { count, key, keys, values } = observations.txns;
    // Locks double the numbers of keys and of versions as well.
    const factor = level === "snapshot-isolation" ? 2 : 1;
    this.#momentsPerTxn = factor;
    this.#keyCount = factor * keys.length;
    this.#firstInitial = factor * values.length;
    this.#predecessors = new RowsBuilder(factor * count, factor * key.length);
    this.#reads = new RowsBuilder(factor * count, factor * key.length);
    this.#writes = new RowsBuilder(factor * count, factor * values.length);
    this.#writtenKeys = new IntList(factor * values.length);
    this.#accessedBy = new Int32Array(keys.length).fill(NONE);
    this.#writtenBy = new Int32Array(keys.length).fill(NONE);
    this.#finalVersion = new Int32Array(keys.length);
  }

  run(): Constraints | undefined {
    const { txns, happened } = this.observations;
    for (let t = 0; t < txns.count && this.#isPossible; t++) {
      this.#ownKeys.length = 0;
      if (happened[t] === 1) this.#addAccesses(t);
      if (this.#momentsPerTxn > 1) this.#separateCommit(t);
      this.#addWrites(0, 0);
      this.#endMoment();
    }
    if (!this.#isPossible) return undefined;
    const reads = this.#reads.build();
    return {
      momentsPerTxn: this.#momentsPerTxn,
      predecessors: this.#predecessors.build(),
      reads,
      readers: transpose(reads, this.#firstInitial + this.#keyCount),
      writes: this.#writes.build(),
      writtenKeys: this.#writtenKeys.view(),
      keyCount: this.#keyCount,
      firstInitial: this.#firstInitial,
    };
  }

  /** Adds the reads of a transaction, and collects its final writes. */
  #addAccesses(t: number): void {
    const { start, isWrite, key, version, status } = this.observations.txns;
    for (let m = start[t]; m < start[t + 1]; m++) {
      const k = key[m];
      if (isWrite[m] === 1) {
        if (this.#writtenBy[k] !== t) this.#addFirstWrite(t, k, version[m]);
        this.#finalVersion[k] = version[m];
      } else if (this.#accessedBy[k] !== t && status[t] === Status.ok) {
        this.#addRead(k, version[m]);
      }
      this.#accessedBy[k] = t;
    }
  }

  #addFirstWrite(t: number, k: number, version: number): void {
    this.#writtenBy[k] = t;
    this.#ownKeys.push(k);
    const { lists } = this.observations;
    if (lists === undefined) return;
    // An observed append directly follows the previous element, as if it had
    // read it. An unobserved append comes at some point after the last element.
    const previous = lists.previous(version);
    if (lists.place[version] !== UNSEEN) this.#addRead(k, previous);
    else if (previous !== NIL) this.#followWriter(previous);
  }

  #addRead(k: number, version: number): void {
    if (version === NIL || this.observations.zeros.has(version)) {
      this.#reads.items.push(this.#firstInitial + k);
      return;
    }
    this.#reads.items.push(version);
    this.#followWriter(version);
  }

  /** Orders the current moment after the commit of a version. */
  #followWriter(version: number): void {
    const { writer, happened } = this.observations;
    const t = writer[version];
    if (t < 0 || happened[t] === 0) this.#isPossible = false;
    this.#predecessors.items.push((t + 1) * this.#momentsPerTxn - 1);
  }

  /** Ends the begin of a transaction, and starts its commit. */
  #separateCommit(t: number): void {
    const { keys, values } = this.observations.txns;
    this.#addWrites(keys.length, values.length);
    this.#endMoment();
    this.#predecessors.items.push(t * this.#momentsPerTxn);
    for (let i = 0; i < this.#ownKeys.length; i++) {
      const lock = values.length + this.#finalVersion[this.#ownKeys.at(i)];
      this.#reads.items.push(lock);
    }
  }

  /**
   * Adds the final writes of the current transaction. With offsets of 0, they
   * go to the keys themselves, and otherwise to the locks of those keys.
   */
  #addWrites(keyOffset: number, versionOffset: number): void {
    for (let i = 0; i < this.#ownKeys.length; i++) {
      const k = this.#ownKeys.at(i);
      this.#writtenKeys.push(keyOffset + k);
      this.#writes.items.push(versionOffset + this.#finalVersion[k]);
    }
  }

  #endMoment(): void {
    this.#predecessors.endRow();
    this.#reads.endRow();
    this.#writes.endRow();
  }
}

/** Returns, for each item from 0 to `count - 1`, the rows that contain it. */
function transpose(rows: Rows, count: number): Rows {
  const start = new Int32Array(count + 1);
  for (let i = 0; i < rows.items.length; i++) start[rows.items[i]]++;
  for (let item = 0; item < count; item++) start[item + 1] += start[item];
  // Each entry of `start` now marks the end of its row, and moves to the
  // beginning as the row is filled backward.
  const items = new Int32Array(rows.items.length);
  for (let row = rows.start.length - 2; row >= 0; row--) {
    for (let i = rows.start[row]; i < rows.start[row + 1]; i++) {
      items[--start[rows.items[i]]] = row;
    }
  }
  return { start, items };
}
