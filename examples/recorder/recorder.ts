/**
 * Records a history for `check`. It runs on Deno, Bun, and Node.js 24 or later.
 *
 * @module
 */
import { openSync, writeSync } from "node:fs";

/** The database guarantees that the operation had no effect. */
export class Refused extends Error {}

export function recorder(path: string) {
  const file = openSync(path, "w");
  let hasPrinted = false;
  const event = (fields: object) => {
    const time = Math.round(performance.now() * 1e6);
    writeSync(file, JSON.stringify({ ...fields, time }) + "\n");
  };
  /** Runs an operation. Returns false if its outcome is indeterminate. */
  return async (
    process: number | string,
    f: string,
    value: unknown,
    call: () => Promise<unknown>,
  ) => {
    event({ type: "invoke", process, f, value });
    try {
      const result = await call();
      event({ type: "ok", process, f, value: result });
      return true;
    } catch (error) {
      const type = error instanceof Refused ? "fail" : "info";
      event({ type, process, f, value, error: `${error}` });
      if (type === "info" && !hasPrinted) {
        console.error("The first unexpected exception:", error);
        hasPrinted = true;
      }
      return type === "fail";
    }
  };
}

/** The steps of one transaction, for the model `rw-register`. */
export interface Transaction {
  /** Notes the version that a read found, or null for a missing row. */
  read(key: unknown, version: unknown): void;
  /** Notes a read of every key that could match. `found` has the versions by key. */
  search(
    keys: Iterable<unknown>,
    found: Iterable<readonly [unknown, unknown]>,
  ): void;
  /** Returns a new version to store. Call this before you send the write. */
  write(key: unknown): number;
  /** Notes a delete. Call this before you send it. */
  delete(key: unknown): void;
  /** Takes back the write or delete just noted, because it changed no row. */
  unchanged(key: unknown): void;
  /** Runs a block, which calls `rolledBack` after each ROLLBACK TO this savepoint. */
  savepoint<T>(block: (rolledBack: () => void) => Promise<T>): Promise<T>;
}

function transactionOf(
  steps: unknown[][],
  nextVersion: () => number,
  onRollback: (writes: unknown[][]) => void,
): Transaction {
  const read = (key: unknown, version: unknown) =>
    void steps.push(["r", key, version ?? null]);
  return {
    read,
    search(keys, found) {
      const range = new Set(keys), versions = new Map(found);
      for (const key of versions.keys()) {
        if (range.has(key)) continue;
        throw new Error(
          `the search found ${JSON.stringify(key)}, which is outside its range`,
        );
      }
      for (const key of range) read(key, versions.get(key));
    },
    write(key) {
      const version = nextVersion();
      steps.push(["w", key, version]);
      return version;
    },
    delete: (key) => void steps.push(["w", key, null]),
    unchanged(key) {
      const [name, lastKey] = steps.at(-1) ?? [];
      if (name !== "w" || lastKey !== key) {
        throw new Error(`the last step is not a write or delete of ${key}`);
      }
      steps.pop();
    },
    async savepoint(block) {
      const start = steps.length;
      let isOpen = true;
      try {
        return await block(() => {
          if (!isOpen) throw new Error("the block of this savepoint has ended");
          const writes: unknown[][] = [];
          for (const step of steps.splice(start)) {
            if (step[0] === "w") writes.push(step);
            // The application has seen such a read, and may act on it.
            else if (writes.every(([, key]) => key !== step[1])) {
              steps.push(step);
            }
          }
          if (writes.length > 0) onRollback(writes);
        });
      } finally {
        isOpen = false;
      }
    },
  };
}

const NOT_AWAITED =
  "the function returned no promise, so it may not have finished";

/** Returns a function like `perform`, for code that runs and commits a transaction. */
export function transactions(perform: ReturnType<typeof recorder>) {
  let lastVersion = 0;
  return async (
    process: number,
    call: (transaction: Transaction) => Promise<unknown>,
  ): Promise<boolean> => {
    const steps: unknown[][] = [];
    const transaction = transactionOf(steps, () => ++lastVersion, (writes) =>
      // These count as a failed transaction of their own.
      perform(`savepoint of ${process}`, "txn", writes, () => {
        throw new Refused("rolled back");
      }));
    let isAwaited = true;
    const run = async () => {
      const result = call(transaction);
      isAwaited = typeof result?.then === "function";
      if (!isAwaited) throw new TypeError(NOT_AWAITED);
      await result;
      return steps;
    };
    const isKnown = await perform(process, "txn", steps, run);
    // After a timeout, the code may go on. An unrecorded step then throws.
    Object.freeze(steps);
    if (!isAwaited) throw new TypeError(NOT_AWAITED);
    return isKnown;
  };
}
