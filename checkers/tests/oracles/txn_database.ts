/**
 * Simulates a small in-memory transactional database with a configurable
 * isolation level, and clients that run random transactions on it.
 *
 * @module
 */

import { type History, type Op } from "../../history/history.ts";
import { Random } from "@glomers/common/random";

/**
 * The isolation level. The database provides this level and no stronger one.
 */
export type Isolation =
  /** Each transaction takes effect atomically while it runs. */
  | "strict-serializable"
  /**
   * Like strict serializability, but read-only transactions may see a stale
   * state.
   */
  | "serializable"
  /**
   * Transactions read from a snapshot, and the first committer wins a write
   * conflict.
   */
  | "snapshot-isolation"
  /**
   * Reads return the latest committed value, and writes are buffered until
   * commit.
   */
  | "read-committed"
  /** Writes are visible immediately and are never rolled back. */
  | "none";

export interface DatabaseOptions {
  readonly isolation: Isolation;
  readonly seed: string;
  readonly write: "w" | "append";
  /** The number of transactions. */
  readonly count: number;
  /** @default 5 */
  readonly processes?: number;
  /** The number of keys in use at a time. @default 5 */
  readonly keyCount?: number;
  /** @default 4 */
  readonly maxTxnLength?: number;
  /** @default 16 */
  readonly maxWritesPerKey?: number;
  /** The share of transactions that fail. @default 0 */
  readonly failing?: number;
  /** The share of transactions that are indeterminate. @default 0 */
  readonly unknown?: number;
  /**
   * Whether replies are delayed, so that transactions complete in a different
   * order than they commit.
   *
   * @default false
   */
  readonly delaysReplies?: boolean;
}

type Mop = [f: string, key: number, value: unknown];

interface Running {
  readonly mops: Mop[];
  /** The index of the next micro-operation. */
  next: number;
  /** The number of the commit whose state the transaction reads. */
  snapshot: number;
}

interface Version {
  readonly commit: number;
  readonly value: unknown;
}

/** The bound on the age of a stale snapshot, in commits. */
const STALENESS = 8;

class Store {
  readonly #versions = new Map<number, Version[]>();
  commit = 0;

  /** Returns the value of a key as of a commit. */
  read(key: number, commit = this.commit): unknown {
    return this.#versions.get(key)?.findLast((v) => v.commit <= commit)
      ?.value ?? null;
  }

  lastCommit(key: number): number {
    return this.#versions.get(key)?.at(-1)?.commit ?? 0;
  }

  write(key: number, value: unknown): void {
    const versions = this.#versions.get(key) ?? [];
    versions.push({ commit: this.commit, value });
    this.#versions.set(key, versions);
  }
}

/** Runs random transactions on the database and returns the history. */
export function runDatabase(options: DatabaseOptions): History {
  const {
    isolation,
    count,
    processes = 5,
    keyCount = 5,
    maxTxnLength = 4,
    maxWritesPerKey = 16,
    failing = 0,
    unknown = 0,
    delaysReplies = false,
  } = options;
  const random = new Random(options.seed);
  const store = new Store();
  const history: Op[] = [];
  const record = (
    process: number,
    type: Op["type"],
    value: readonly Mop[],
  ) => {
    const index = history.length;
    history.push({ index, time: index * 1e6, type, process, f: "txn", value });
  };

  const keys = Array.from({ length: keyCount }, (_, key) => ({
    key,
    writes: 0,
  }));
  let nextKey = keyCount;
  const newTransaction = (): Mop[] =>
    Array.from({ length: 1 + random.integer(maxTxnLength) }, () => {
      const i = random.integer(keyCount);
      const { key } = keys[i];
      if (random.chance(0.5)) return ["r", key, null];
      const value = ++keys[i].writes;
      if (value === maxWritesPerKey) keys[i] = { key: nextKey++, writes: 0 };
      return [options.write, key, value];
    });

  const isAppend = options.write === "append";
  const apply = (state: unknown, value: unknown): unknown =>
    isAppend ? [...(Array.isArray(state) ? state : []), value] : value;

  /**
   * Executes a micro-operation. Unless `isUnbuffered` is set, writes wait for
   * the commit.
   */
  const execute = (txn: Running, m: number, isUnbuffered: boolean) => {
    const mop = txn.mops[m];
    const [f, key, value] = mop;
    if (f !== "r") {
      if (isUnbuffered) store.write(key, apply(store.read(key), value));
      return;
    }
    let state = store.read(key, txn.snapshot);
    if (!isUnbuffered) {
      for (const [f, k, v] of txn.mops.slice(0, m)) {
        if (f !== "r" && k === key) state = apply(state, v);
      }
    }
    mop[2] = state;
  };
  const commit = ({ mops }: Running) => {
    store.commit++;
    for (const [f, key, value] of mops) {
      if (f !== "r") store.write(key, apply(store.read(key), value));
    }
  };

  const running = new Map<number, Running>();
  const names = Array.from({ length: processes }, (_, i) => i);
  let nextName = processes;
  let begun = 0;
  /** For each client, a function that delivers its delayed reply. */
  const delayed = new Map<number, () => void>();
  const reply = (i: number, type: Op["type"], value: readonly Mop[]) => {
    const deliver = () => {
      record(names[i], type, value);
      if (type === "info") names[i] = nextName++;
      delayed.delete(i);
    };
    if (delaysReplies) delayed.set(i, deliver);
    else deliver();
  };
  const end = (i: number, txn: Running, canFail: boolean) => {
    const request = txn.mops.map((
      [f, k, v],
    ): Mop => [f, k, f === "r" ? null : v]);
    const isAbort = canFail && random.chance(failing);
    const isLost = random.chance(unknown);
    const conflicts = isolation === "snapshot-isolation" &&
      txn.mops.some(([f, k]) =>
        f !== "r" && store.lastCommit(k) > txn.snapshot
      );
    if (isAbort || conflicts) reply(i, "fail", request);
    else {
      if (isolation !== "none" && !(isLost && random.chance(0.5))) commit(txn);
      reply(i, isLost ? "info" : "ok", isLost ? request : txn.mops);
    }
    running.delete(i);
  };

  while (begun < count || running.size > 0 || delayed.size > 0) {
    const i = random.integer(processes);
    const deliver = delayed.get(i);
    if (deliver !== undefined) {
      deliver();
      continue;
    }
    const txn = running.get(i);
    if (txn === undefined) {
      if (begun++ >= count) continue;
      const mops = newTransaction();
      running.set(i, { mops, next: 0, snapshot: 0 });
      record(names[i], "invoke", mops.map((mop): Mop => [...mop]));
      continue;
    }
    const isAtomic = isolation === "strict-serializable" ||
      isolation === "serializable";
    if (isAtomic) {
      const isReader = txn.mops.every(([f]) => f === "r");
      txn.snapshot = isReader && isolation === "serializable"
        ? Math.max(0, store.commit - random.integer(STALENESS))
        : store.commit;
      txn.mops.forEach((_, m) => execute(txn, m, false));
      end(i, txn, true);
      continue;
    }
    if (isolation !== "snapshot-isolation" || txn.next === 0) {
      txn.snapshot = store.commit;
    }
    if (txn.next < txn.mops.length) {
      execute(txn, txn.next++, isolation === "none");
    } else end(i, txn, true);
  }
  return history;
}
