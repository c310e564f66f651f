/**
 * The V8 flags of the worker processes.
 *
 * @module
 */
import { MAX_PAGES_PER_MODULE } from "@glomers/cluster/simulation";

/** The heap limit of a worker, in MB. */
export const MAX_HEAP = 2048;

/**
 * The flags of a worker that saves memory, with sizes in MB. Its heap may grow
 * by 10% between two full collections, whereas V8's default is up to 300%. It
 * is also compacted, because the history is allocated among messages and timers
 * that die a little later and leave gaps.
 */
const FRUGAL_HEAP = [
  "--heap-growing-percent=10",
  "--max-semi-space-size=8",
  "--memory-saver-mode",
  "--compaction-max-evacuated-bytes-mb-for-optimize-memory=32",
];

/**
 * The flags of other workers, with sizes in MB. A run's history lives until the
 * run ends, so the collections of a small heap would only copy it. The other
 * cores have workers of their own, so they cannot help with a collection.
 */
const ROOMY_HEAP = [
  "--min-semi-space-size=32",
  "--initial-old-space-size=256",
  "--single-threaded-gc",
];

/** Returns the flags of a worker. */
export const v8Flags = (savesMemory: boolean): string[] => [
  `--max-old-space-size=${MAX_HEAP}`,
  `--wasm-max-mem-pages=${MAX_PAGES_PER_MODULE}`,
  ...savesMemory ? knownFlags(FRUGAL_HEAP) : ROOMY_HEAP,
];

/**
 * Omits the flags that this version of V8 lacks, because Deno would refuse to
 * start with them.
 */
export function knownFlags(flags: readonly string[]): string[] {
  const { stdout } = new Deno.Command(Deno.execPath(), {
    args: ["run", "--v8-flags=--help"],
  }).outputSync();
  const known = new Set(new TextDecoder().decode(stdout).split(/\s+/));
  return flags.filter((flag) => known.has(flag.split("=")[0]));
}
