/**
 * Selects the quick test files, which start no process and include no long
 * runs.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findTestFiles } from "./list_tests.ts";
import { importsOf } from "../system/modules.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

const STARTS =
  /\b(Deno\.Command|SeedPool|ProcessNode)\b|"playwright-core"|\/(bundle|mutants)\.ts"/;

/** The folders with long runs: Raft under all faults, and the broken nodes. */
const LONG = /^tests\/(beyond|broken)\//;

/**
 * Returns whether a test file, or a test helper that it imports, starts a
 * process.
 */
function startsProcesses(path: string, seen: Set<string> = new Set()): boolean {
  // Programs that are quoted in a test can import files that do not exist.
  const isNew = path.startsWith("tests/") && !seen.has(path) &&
    existsSync(root + path);
  if (!isNew) return false;
  seen.add(path);
  return STARTS.test(Deno.readTextFileSync(root + path)) ||
    importsOf(path).some((imported) => startsProcesses(imported, seen));
}

/** Returns the paths of the quick test files, relative to the project. */
export const quickTests = (): string[] =>
  findTestFiles()
    .filter((path) => !LONG.test(path))
    .filter((path) => !startsProcesses(path));
