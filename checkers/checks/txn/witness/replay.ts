/**
 * Verifies a witness by executing the transactions in its order. The replay
 * uses none of the search's data structures, so a mistake in the search cannot
 * make an invalid history pass.
 *
 * @module
 */
import { Status } from "../../../findings/anomalies.ts";
import { type SolverLevel } from "../solver/problem.ts";
import { NIL } from "../transactions.ts";
import { type Observations, type TimeOrder } from "./observations.ts";

/** The time of an event that has not happened. Other times are positive. */
const NEVER = 0;

type Replayed = Pick<Observations, "txns" | "zeros" | "lists">;

/**
 * Checks that an order contains every committed transaction and no failed one,
 * reproduces the result of every read, and respects the time order.
 *
 * @param order the transactions. Under snapshot isolation, `2 * t` is the begin
 * of transaction `t` and `2 * t + 1` is its commit.
 */
export function isValidExecution(
  observations: Replayed,
  order: Int32Array,
  level: SolverLevel,
  time: TimeOrder,
): boolean {
  const replay = new Replay(observations);
  const isExecuted = level === "serializable"
    ? replay.runSerially(order)
    : replay.runWithSnapshots(order);
  if (!isExecuted || !replay.isComplete()) return false;
  if (time === "realtime") return replay.respectsRealTime();
  return time === "any" || replay.respectsSessions();
}

class Replay {
  /** The logical time, which advances with each begin and commit. */
  #now = NEVER;
  readonly #beganAt: Int32Array;
  readonly #committedAt: Int32Array;
  /** The committed version of each key. For a list, it is the last element. */
  readonly #stored: Int32Array;
  /** The time of the latest commit to each key. */
  readonly #storedAt: Int32Array;
  /** The latest uncommitted write to each key. */
  readonly #buffered: Int32Array;
  /** The time at which the writer of that version began. */
  readonly #bufferedAt: Int32Array;
  /** The version that each version replaced. These links form the lists. */
  readonly #previous: Int32Array;
  /** The version that the first read of each unwritten register returned. */
  readonly #initial = new Map<number, number>();

  constructor(private readonly observations: Replayed) {
    const { count, keys, values } = observations.txns;
    this.#beganAt = new Int32Array(count);
    this.#committedAt = new Int32Array(count);
    this.#stored = new Int32Array(keys.length).fill(NIL);
    this.#storedAt = new Int32Array(keys.length);
    this.#buffered = new Int32Array(keys.length);
    this.#bufferedAt = new Int32Array(keys.length);
    this.#previous = new Int32Array(values.length);
  }

  runSerially(order: Int32Array): boolean {
    for (let i = 0; i < order.length; i++) {
      if (!this.#begin(order[i]) || !this.#commit(order[i])) return false;
    }
    return true;
  }

  runWithSnapshots(order: Int32Array): boolean {
    for (let i = 0; i < order.length; i++) {
      const t = order[i] >> 1;
      const isBegin = order[i] % 2 === 0;
      if (!(isBegin ? this.#begin(t) : this.#commit(t))) return false;
    }
    return true;
  }

  /** Executes a transaction on the current state, and checks its reads. */
  #begin(t: number): boolean {
    const { start, isWrite, key, version, status } = this.observations.txns;
    if (this.#beganAt[t] !== NEVER || status[t] === Status.fail) return false;
    const now = ++this.#now;
    this.#beganAt[t] = now;
    for (let m = start[t]; m < start[t + 1]; m++) {
      const k = key[m];
      const isOwn = this.#bufferedAt[k] === now;
      const visible = isOwn ? this.#buffered[k] : this.#stored[k];
      if (isWrite[m] === 1) {
        this.#previous[version[m]] = visible;
        this.#buffered[k] = version[m];
        this.#bufferedAt[k] = now;
      } else if (status[t] === Status.ok && !this.#hasReturned(m, visible)) {
        return false;
      }
    }
    return true;
  }

  /** Checks whether a read returned the state that ends with a version. */
  #hasReturned(read: number, visible: number): boolean {
    const { txns, zeros, lists } = this.observations;
    if (lists === undefined) {
      const returned = txns.version[read];
      if (visible !== NIL) return returned === visible;
      // A key has one initial value, although it may be null or a zero.
      return (returned === NIL || zeros.has(returned)) &&
        this.#initial.getOrInsert(txns.key[read], returned) === returned;
    }
    const { list, elements } = txns;
    let expected = visible;
    for (let i = list[read + 1] - 1; i >= list[read]; i--) {
      if (elements[i] !== expected) return false;
      expected = this.#previous[expected];
    }
    return expected === NIL;
  }

  /** Stores a transaction's writes, unless a concurrent writer came first. */
  #commit(t: number): boolean {
    const { start, isWrite, key, version } = this.observations.txns;
    const beganAt = this.#beganAt[t];
    if (beganAt === NEVER || this.#committedAt[t] !== NEVER) return false;
    const now = ++this.#now;
    this.#committedAt[t] = now;
    for (let m = start[t]; m < start[t + 1]; m++) {
      if (isWrite[m] === 0) continue;
      const storedAt = this.#storedAt[key[m]];
      if (storedAt > beganAt && storedAt !== now) return false;
      this.#stored[key[m]] = version[m];
      this.#storedAt[key[m]] = now;
    }
    return true;
  }

  /** Checks that every acknowledged transaction has committed. */
  isComplete(): boolean {
    const { count, status } = this.observations.txns;
    for (let t = 0; t < count; t++) {
      const isMissing = this.#committedAt[t] === NEVER;
      if (isMissing && status[t] === Status.ok) return false;
    }
    return true;
  }

  /**
   * Checks that each transaction began after the commit of every transaction
   * that was acknowledged before its invocation.
   */
  respectsRealTime(): boolean {
    const { events, status } = this.observations.txns;
    let latestCommit = NEVER;
    for (let i = 0; i < events.length; i++) {
      const event = events[i];
      if (event >= 0) {
        if (this.#beganBefore(event, latestCommit)) return false;
      } else if (status[~event] === Status.ok) {
        latestCommit = Math.max(latestCommit, this.#committedAt[~event]);
      }
    }
    return true;
  }

  /**
   * Checks that each transaction began after the commit of its client's
   * previous acknowledged transaction.
   */
  respectsSessions(): boolean {
    const { count, ops, status } = this.observations.txns;
    const latestCommit = new Map<unknown, number>();
    for (let t = 0; t < count; t++) {
      const { process } = ops[t];
      if (this.#beganBefore(t, latestCommit.get(process) ?? NEVER)) {
        return false;
      }
      if (status[t] !== Status.ok) continue;
      latestCommit.set(process, this.#committedAt[t]);
    }
    return true;
  }

  #beganBefore(t: number, time: number): boolean {
    return this.#beganAt[t] !== NEVER && this.#beganAt[t] < time;
  }
}
