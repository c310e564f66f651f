/**
 * Executes register transactions one at a time, with undo, for the search in
 * `likely_sources.ts`.
 *
 * @module
 */
import { Status } from "../../findings/anomalies.ts";
import { NIL, type Transactions } from "../transactions.ts";

/** A transaction that may have committed. */
export interface CandidateTransaction {
  /** The position of its invocation among the events. */
  readonly begin: number;
  /** The position of its completion, or the number of events if it has none. */
  readonly end: number;
  readonly isIndeterminate: boolean;
  /** The micro-operations that read a key before the transaction wrote it. */
  readonly reads: readonly number[];
  /** The last micro-operation that wrote each key. */
  readonly writes: readonly number[];
}

/** The execution of a transaction, or the decision that it had no effect. */
export interface Move {
  readonly txn: CandidateTransaction;
  readonly commits: boolean;
}

/** The state of a key whose value is neither null nor a known version. */
const UNKNOWN_VALUE = -2;

/** Returns the transactions that did not fail, in order of invocation. */
export function candidatesOf(txns: Transactions): CandidateTransaction[] {
  const { count, events, status, start, isWrite, key } = txns;
  const ends = new Int32Array(count).fill(events.length);
  events.forEach((event, position) => {
    if (event < 0) ends[~event] = position;
  });
  return [...events].flatMap((txn, begin) => {
    if (txn < 0 || status[txn] === Status.fail) return [];
    const isIndeterminate = status[txn] !== Status.ok;
    const reads: number[] = [];
    const lastWrites = new Map<number, number>();
    for (let step = start[txn]; step < start[txn + 1]; step++) {
      if (isWrite[step] === 1) lastWrites.set(key[step], step);
      else if (!isIndeterminate && !lastWrites.has(key[step])) reads.push(step);
    }
    const writes = [...lastWrites.values()];
    return { begin, end: ends[txn], isIndeterminate, reads, writes };
  });
}

/** The state of the keys after a sequence of moves. */
export class SerialExecution {
  readonly moves: Move[] = [];
  /** A hash of the finished transactions and of the keys that are null. */
  hash = 0;
  /** A flag for each finished transaction, at the position of its begin. */
  readonly #isDone: Uint8Array;
  /** The current version of each key. */
  readonly #stored: Int32Array;
  /** The versions that the moves replaced, in order. */
  readonly #replaced: number[] = [];
  /** The number of remaining reads of each version. */
  readonly #unread: Int32Array;
  /** The transactions that read null from each key, in order of completion. */
  readonly #nullReaders: Queue[];
  /** The transactions that delete each key, in order of invocation. */
  readonly #deleters: Queue[];

  constructor(
    private readonly txns: Transactions,
    candidates: readonly CandidateTransaction[],
    mayStartEmpty: (key: number) => boolean,
  ) {
    const { events, keys, keyOf, key, version, isWrite } = txns;
    this.#isDone = new Uint8Array(events.length);
    this.#unread = new Int32Array(keyOf.length);
    this.#nullReaders = keys.map(() => new Queue(this.#isDone));
    this.#deleters = keys.map(() => new Queue(this.#isDone));
    this.#stored = Int32Array
      .from(keys, (_, k) => mayStartEmpty(k) ? NIL : UNKNOWN_VALUE);
    const written = new Set(version.filter((_, step) => isWrite[step] === 1));
    keyOf.forEach((k, v) => {
      if (!written.has(v)) this.#stored[k] = v;
    });
    for (const txn of candidates) {
      for (const step of txn.writes) {
        if (version[step] === NIL) this.#deleters[key[step]].add(txn);
      }
    }
    for (const txn of candidates.toSorted((a, b) => a.end - b.end)) {
      for (const step of txn.reads) {
        if (version[step] === NIL) this.#nullReaders[key[step]].add(txn);
        else this.#unread[version[step]]++;
      }
    }
  }

  /** Makes a move unless it contradicts its own reads or a remaining read. */
  tryMove(move: Move): boolean {
    const { key, version } = this.txns;
    const { txn: { reads, writes }, commits } = move;
    if (reads.some((step) => this.#stored[key[step]] !== version[step])) {
      return false;
    }
    const lost = writes
      .map((step) => commits ? this.#stored[key[step]] : version[step]);
    this.force(move);
    const isPossible = lost.every((v) => v < 0 || this.#unread[v] === 0) &&
      writes.every((step) => this.#canBeNullInTime(key[step]));
    if (!isPossible) this.undo();
    return isPossible;
  }

  /** Makes a move, whatever the reads returned. */
  force(move: Move): void {
    const { key, version } = this.txns;
    this.moves.push(move);
    this.#setDone(move.txn, true);
    for (const step of move.commits ? move.txn.writes : []) {
      this.#replaced.push(this.#stored[key[step]]);
      this.#store(key[step], version[step]);
    }
  }

  /** Takes back the last move, if there is one. */
  undo(): void {
    const { key, version } = this.txns;
    const move = this.moves.pop();
    if (move === undefined) return;
    const { txn, commits } = move;
    this.#setDone(txn, false);
    for (const step of txn.reads) {
      if (version[step] === NIL) this.#nullReaders[key[step]].rewindTo(txn);
    }
    for (const step of txn.writes) {
      if (version[step] === NIL) this.#deleters[key[step]].rewindTo(txn);
    }
    if (!commits) return;
    this.#replaced.splice(this.#replaced.length - txn.writes.length)
      .forEach((replaced, i) => this.#store(key[txn.writes[i]], replaced));
  }

  #setDone({ begin, reads }: CandidateTransaction, isDone: boolean): void {
    const { version } = this.txns;
    this.#isDone[begin] = Number(isDone);
    this.hash ^= scramble(begin + 1);
    for (const step of reads) {
      if (version[step] !== NIL) this.#unread[version[step]] += isDone ? -1 : 1;
    }
  }

  #store(key: number, version: number): void {
    const wasNull = this.#stored[key] === NIL;
    if (wasNull !== (version === NIL)) this.hash ^= scramble(~key);
    this.#stored[key] = version;
  }

  /** Checks whether the next read of null from a key still has a source. */
  #canBeNullInTime(key: number): boolean {
    const reader = this.#nullReaders[key].first();
    if (reader === undefined || this.#stored[key] === NIL) return true;
    return (this.#deleters[key].first(reader)?.begin ?? Infinity) < reader.end;
  }
}

/** A list of transactions that skips the finished ones. */
class Queue {
  readonly #txns: CandidateTransaction[] = [];
  readonly #positions = new Map<CandidateTransaction, number>();
  /** The position before which all transactions are finished. */
  #head = 0;

  constructor(private readonly isDone: Uint8Array) {}

  add(txn: CandidateTransaction): void {
    this.#positions.set(txn, this.#txns.length);
    this.#txns.push(txn);
  }

  first(except?: CandidateTransaction): CandidateTransaction | undefined {
    for (let i = this.#head; i < this.#txns.length; i++) {
      const txn = this.#txns[i];
      const isDone = this.isDone[txn.begin] === 1;
      if (!isDone && txn !== except) return txn;
      if (isDone && i === this.#head) this.#head++;
    }
    return undefined;
  }

  rewindTo(txn: CandidateTransaction): void {
    this.#head = Math.min(this.#head, this.#positions.get(txn) ?? Infinity);
  }
}

/** Hashes an integer with the finalizer of MurmurHash3. */
function scramble(n: number): number {
  n = Math.imul(n ^ n >>> 16, 0x85ebca6b);
  n = Math.imul(n ^ n >>> 13, 0xc2b2ae35);
  return n ^ n >>> 16;
}
