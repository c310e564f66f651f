/**
 * Identifies a result by the program and the settings that produce it. Runs are
 * deterministic, so a result is current exactly if its key is the screen's.
 *
 * @module
 */
import { dirname, join } from "pathe";
import { type SimulatedRun, wordsFor } from "@glomers/cluster/options";
import { type ProgramSource } from "./protocol.ts";

/** Matches a quoted relative path, which may be the specifier of an import. */
const RELATIVE_PATH = /["'`](\.{1,2}\/[^"'`\n]+)["'`]/g;

/** A random name for each WebAssembly module, because modules have no text. */
const moduleNames = new WeakMap<WebAssembly.Module, number>();

/** Returns the text of a program and of the files that it may import. */
function contentOf({ main, files, compiled }: ProgramSource): unknown {
  const module = compiled?.[main];
  if (module !== undefined) {
    if (!moduleNames.has(module)) moduleNames.set(module, Math.random());
    return moduleNames.get(module);
  }
  const paths = new Set([main]);
  for (const path of paths) {
    for (const [, specifier] of files[path]?.matchAll(RELATIVE_PATH) ?? []) {
      paths.add(join(dirname(path), specifier));
    }
  }
  return [...paths].map((path) => files[path]);
}

/**
 * Returns the key of a result.
 *
 * @param details the settings of a search or a sweep that repeats the run
 */
export const resultKey = (
  run: SimulatedRun,
  source: ProgramSource,
  ...details: readonly (string | number | undefined)[]
): string =>
  JSON.stringify([
    wordsFor(run),
    run.faultScript?.steps,
    contentOf(source),
    details,
  ]);
