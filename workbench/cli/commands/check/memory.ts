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
const PROCESS_SHARES = { nearlyFull: 0.88, maxRemaining: 0.82 };
/** The heap can be fuller, because large buffers are allocated outside it. */
const HEAP_SHARES = { nearlyFull: 0.96, maxRemaining: 0.93 };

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
  readonly shares: typeof HEAP_SHARES;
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

function limitAbove(share: keyof Limit["shares"]): Limit | undefined {
  const { process } = globalThis;
  const heap = v8().getHeapStatistics();
  const variable = process.versions.deno ? "DENO_V8_FLAGS" : "NODE_OPTIONS";
  const limits: Limit[] = [{
    used: heap.used_heap_size,
    size: heap.heap_size_limit - YOUNG_GENERATION,
    shares: HEAP_SHARES,
    remedy: `set ${variable}=--max-old-space-size=MEGABYTES`,
  }, {
    used: 1024 * procValue("status", /VmData:\s*(\d+)/),
    size: procValue("limits", /Max data size\s*(\d+)/),
    shares: PROCESS_SHARES,
    remedy: "raise `ulimit -d`",
  }, {
    used: process.memoryUsage.rss(),
    size: process.constrainedMemory(),
    shares: PROCESS_SHARES,
    remedy: "give the container more memory",
  }];
  return limits.find(({ used, size, shares }) =>
    size > 0 && used > shares[share] * size
  );
}

/** @throws {RunError} if the memory is nearly full even without garbage */
export function requireMemory(): void {
  if (limitAbove("nearlyFull") === undefined) return;
  collectGarbage();
  const limit = limitAbove("maxRemaining");
  if (limit === undefined) return;
  throw new RunError(
    `The history is too long for the ${
      (limit.size / 2 ** 30).toFixed(1)
    } GB of memory ` +
      `that this process may use. Record a shorter run, or ${limit.remedy}.`,
  );
}
