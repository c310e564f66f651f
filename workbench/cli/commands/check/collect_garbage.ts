/**
 * Frees the memory that was used to read a long history, so that the checker
 * can reuse it. V8 lets a heap grow to several times its size between full
 * collections, so it would usually not do this before the check ends.
 *
 * @module
 */
import { CompactHistory } from "@glomers/checkers/encoding";
import { type History } from "@glomers/checkers/history";

/** The number of events from which a collection is worth its time. */
const MIN_EVENTS = 1_000_000;

/** Runs a full garbage collection if the history is long. */
export async function collectGarbageIfLong(
  history: History | CompactHistory,
): Promise<void> {
  // Reading into columns leaves little garbage.
  if (history instanceof CompactHistory || history.length < MIN_EVENTS) return;
  const { setFlagsFromString } = await import("node:v8");
  const { runInNewContext } = await import("node:vm");
  // The flag defines `gc` only in contexts that are created later.
  setFlagsFromString("--expose-gc");
  runInNewContext("globalThis.gc?.()");
}
