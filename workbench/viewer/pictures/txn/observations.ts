/**
 * Indexes the values that clients read and wrote on each node in committed
 * transactions.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { type Operation, type RunDocument } from "@glomers/analysis";
import {
  byTime,
  countUntil,
  latestAt,
  type TimelineItem,
} from "../parts/timeline.ts";

/** The value of a key at the end of a transaction. */
export interface KeyObservation extends TimelineItem {
  readonly value: unknown;
  /**
   * Whether the value is only the end of a list that the client did not read.
   */
  readonly isSuffix: boolean;
  /** The start of the transaction, if it only read the key. */
  readonly readAt?: number;
}

/** A committed write or append. Its time is that of the acknowledgment. */
interface Write extends TimelineItem {
  readonly value: unknown;
  readonly start: number;
}

/** A key, at the time of the first transaction that used it. */
interface KeyUse extends TimelineItem {
  readonly key: unknown;
}

/** A micro-operation, as `[f, key, value]`. */
type MicroOperation = readonly unknown[];

/** Returns the string that identifies a key or a value. */
export const idOf = (value: unknown): string => stringifyJson(value ?? null);

export class KeyObservations {
  /** The keys in the order of their first use. */
  readonly #keys: KeyUse[] = [];
  /** The observations by node and key. */
  readonly #observations = new Map<string, KeyObservation[]>();
  readonly #writes = new Map<string, Write[]>();

  constructor({ operations }: RunDocument) {
    const committed = operations.filter(({ type }) => type === "ok")
      .map((operation) => ({
        operation,
        time: operation.end ?? operation.start,
      }));
    for (const { operation, time } of committed.sort(byTime)) {
      this.#add(operation, time);
    }
  }

  /** Returns the `count` keys that were introduced last before `time`. */
  newestKeys(time: number, count: number): unknown[] {
    const end = Math.max(count, countUntil(this.#keys, time));
    return this.#keys.slice(end - count, end).map(({ key }) => key);
  }

  /** Returns the value that a client last saw on a node. */
  at(node: string, key: unknown, time: number): KeyObservation | undefined {
    return latestAt(this.#observations.get(`${node} ${idOf(key)}`), time);
  }

  /**
   * Returns the writes that were acknowledged before `time` and are newer than
   * `value`. A write is newer than a list that lacks it, and newer than a
   * register's value if it began after that value had been acknowledged.
   */
  newerThan(key: unknown, value: unknown, time: number): unknown[] {
    const writes = this.#writes.get(idOf(key)) ?? [];
    let newer = writes.filter((write) => write.time < time);
    if (Array.isArray(value)) {
      const elements = new Set(value.map(idOf));
      newer = newer.filter((write) => !elements.has(idOf(write.value)));
    } else if (value !== undefined && value !== null) {
      const own = writes.findLast((write) => idOf(write.value) === idOf(value));
      newer = newer.filter(({ start }) => own && start > own.time);
    }
    return newer.map((write) => write.value);
  }

  #add({ node, start, value, result }: Operation, time: number): void {
    // If the report omits a large result, only the writes are known.
    const micros = Array.isArray(result)
      ? microsOf(result)
      : microsOf(value).filter(([f]) => f !== "r");
    const latest = new Map<string, KeyObservation>();
    for (const micro of micros) {
      const [f, key, value] = micro;
      const id = idOf(key);
      if (!this.#writes.has(id)) this.#keys.push({ key, time });
      const writes = this.#writes.getOrInsert(id, []);
      if (f !== "r") writes.push({ value, start, time });
      latest.set(id, observe(micro, latest.get(id), start, time));
    }
    for (const [id, observation] of latest) {
      this.#observations.getOrInsert(`${node} ${id}`, []).push(observation);
    }
  }
}

function microsOf(transaction: unknown): MicroOperation[] {
  return Array.isArray(transaction) ? transaction.filter(Array.isArray) : [];
}

/** @param before the same transaction's previous observation of the key */
function observe(
  [f, _key, value]: MicroOperation,
  before: KeyObservation | undefined,
  start: number,
  time: number,
): KeyObservation {
  if (f === "r") {
    const hasWritten = before !== undefined && before.readAt === undefined;
    const readAt = hasWritten ? undefined : start;
    return { time, value, isSuffix: false, readAt };
  }
  if (f !== "append") return { time, value, isSuffix: false };
  const list = Array.isArray(before?.value) ? before.value : [];
  return { time, value: [...list, value], isSuffix: before?.isSuffix ?? true };
}
