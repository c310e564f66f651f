/**
 * Tests whether nodes behave like independent, correct key-value stores, by
 * replaying each node's own operations.
 *
 * @module
 */
import {
  type MicroOperation,
  microOperationsOf,
} from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../run/document.ts";
import { killsOf } from "./kills.ts";
import { KEY_DOES_NOT_EXIST } from "./store_requests.ts";

/** Returns the reads and writes of a transaction or `lin-kv` operation. */
export function accessesOf(
  { f, type, value, result, error }: Operation,
): readonly MicroOperation[] {
  const isMissing = type === "fail" && Array.isArray(error) &&
    error[0] === KEY_DOES_NOT_EXIST;
  if (isMissing && f !== "txn" && Array.isArray(value)) {
    return [{ f: "r", key: value[0], value: null }];
  }
  if (type !== "ok") return [];
  if (f === "txn") return microOperationsOf({ value: result });
  const pair = f === "read" ? result : value;
  if (!Array.isArray(pair)) return [];
  const [key, argument] = pair;
  if (f !== "cas") {
    return [{ f: f === "read" ? "r" : "w", key, value: argument }];
  }
  const [from, to] = Array.isArray(argument) ? argument : [];
  return [{ f: "r", key, value: from }, { f: "w", key, value: to }];
}

/**
 * Returns whether every read that a node served is consistent with the earlier
 * writes that the same node handled.
 *
 * @param forgets whether a kill empties the node's store
 */
export function isLocallyCorrect(
  run: RunDocument,
  node: string,
  forgets: boolean,
): boolean {
  const kills = forgets ? killsOf(run, node) : [];
  const operations = run.operations
    .filter((operation) => operation.node === node)
    .sort((a, b) => (a.completed ?? 0) - (b.completed ?? 0));
  const store = new Map<string, unknown>();
  let nextKill = 0;
  for (const operation of operations) {
    while (kills[nextKill]?.start < (operation.end ?? operation.start)) {
      store.clear();
      nextKill += 1;
    }
    for (const { f, key, value } of accessesOf(operation)) {
      const name = JSON.stringify(key);
      const stored = store.get(name);
      if (f === "w") {
        store.set(name, value);
      } else if (f === "append") {
        store.set(name, [...Array.isArray(stored) ? stored : [], value]);
      } else if (textOf(stored) !== textOf(value)) return false;
    }
  }
  return true;
}

/**
 * Formats a value as JSON. A missing key and an empty list produce the same
 * text.
 */
function textOf(value: unknown): string {
  const isEmpty = Array.isArray(value) && value.length === 0;
  return JSON.stringify(isEmpty ? null : value ?? null);
}
