/**
 * Frees the memory of a long check, and ends the check before it runs out.
 *
 * @module
 */
import { CompactHistory } from "@glomers/checkers/encoding";
import { type History } from "@glomers/checkers/history";
import { RunError } from "@glomers/common";
import { exists } from "@glomers/common/files";

/** The number of events from which a collection is worth its time. */
const MIN_EVENTS = 1_000_000;

/** The shares of a limit at which garbage is collected, and that may then remain. */
const NEARLY_FULL = 0.88;
const MAX_REMAINING = 0.82;

// Most checks end before they need these modules, which are slow to load.
const v8 = () => globalThis.process.getBuiltinModule("node:v8");
const vm = () => globalThis.process.getBuiltinModule("node:vm");

function collectGarbage(): void {
  // The flag defines `gc` only in contexts that are created later.
  v8().setFlagsFromString("--expose-gc");
  vm().runInNewContext("globalThis.gc?.()");
}

/**
 * Frees the memory that was used to read a long history, so that the checker
 * can reuse it. V8 lets a heap grow to several times its size between full
 * collections, so it would usually not do this before the check ends.
 */
export function collectGarbageIfLong(history: History | CompactHistory): void {
  // Reading into columns leaves little garbage.
  if (history instanceof CompactHistory || history.length < MIN_EVENTS) return;
  collectGarbage();
}

/** A limit on this process's memory, in bytes. */
interface Limit {
  readonly used: number;
  readonly size: number;
  readonly remedy: string;
}

/** The largest young generation, which counts toward the heap's limit, in bytes. */
const YOUNG_GENERATION = 96 * 2 ** 20;

/** Returns a number from a file of `/proc/self`, or NaN if there is none. */
function procValue(file: string, pattern: RegExp): number {
  const path = `/proc/self/${file}`;
  return exists(path)
    ? Number(pattern.exec(Deno.readTextFileSync(path))?.[1])
    : NaN;
}

function limitAbove(share: number): Limit | undefined {
  const { process } = globalThis;
  const heap = v8().getHeapStatistics();
  const variable = process.versions.deno ? "DENO_V8_FLAGS" : "NODE_OPTIONS";
  const limits: Limit[] = [{
    used: heap.used_heap_size,
    size: heap.heap_size_limit - YOUNG_GENERATION,
    remedy: `set ${variable}=--max-old-space-size=MEGABYTES`,
  }, {
    used: 1024 * procValue("status", /VmData:\s*(\d+)/),
    size: procValue("limits", /Max data size\s*(\d+)/),
    remedy: "raise `ulimit -d`",
  }, {
    used: process.memoryUsage.rss(),
    size: process.constrainedMemory(),
    remedy: "give the container more memory",
  }];
  return limits.find(({ used, size }) => size > 0 && used > share * size);
}

/** @throws {RunError} if the memory is nearly full even without garbage */
export function requireMemory(): void {
  if (limitAbove(NEARLY_FULL) === undefined) return;
  collectGarbage();
  const limit = limitAbove(MAX_REMAINING);
  if (limit === undefined) return;
  throw new RunError(
    `The history is too long for the ${
      (limit.size / 2 ** 30).toFixed(1)
    } GB of memory ` +
      `that this process may use. Record a shorter run, or ${limit.remedy}.`,
  );
}
