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
  const event = (fields: object) => {
    const time = Math.round(performance.now() * 1e6);
    writeSync(file, JSON.stringify({ ...fields, time }) + "\n");
  };
  /** Runs an operation. Returns false if its outcome is indeterminate. */
  return async (
    process: number,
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
      return type === "fail";
    }
  };
}

/** The steps of one transaction, for the model `rw-register`. */
export interface Transaction {
  /** Notes the version that a read found, or null for a missing row. */
  read(key: unknown, version: unknown): void;
  /** Returns a new version to store. Call this before you send the write. */
  write(key: unknown): number;
}

/** Returns a function like `perform`, for code that runs and commits a transaction. */
export function transactions(perform: ReturnType<typeof recorder>) {
  let lastVersion = 0;
  return async (
    process: number,
    call: (transaction: Transaction) => Promise<unknown>,
  ): Promise<boolean> => {
    const steps: unknown[][] = [];
    const transaction: Transaction = {
      read: (key, version) => void steps.push(["r", key, version ?? null]),
      write(key) {
        steps.push(["w", key, ++lastVersion]);
        return lastVersion;
      },
    };
    const run = () => call(transaction).then(() => steps);
    const isKnown = await perform(process, "txn", steps, run);
    // After a timeout, the code may go on. An unrecorded step then throws.
    Object.freeze(steps);
    return isKnown;
  };
}
