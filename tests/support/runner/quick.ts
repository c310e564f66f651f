/**
 * The files of those tests that start no process: no browser, no npm, no
 * command of the project's; and without the longest runs.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findTestFiles } from "./list_tests.ts";
import { importsOf } from "../modules.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

const STARTS =
  /\b(Deno\.Command|SeedPool|ProcessNode)\b|"playwright-core"|\/(bundle|mutants)\.ts"/;

/** Raft under all faults, and broken nodes that run until they are caught. */
const LONG = /^tests\/(beyond|broken)\//;

/** Whether a file of tests/ does, or one there that it imports. */
function startsProcesses(path: string, seen: Set<string> = new Set()): boolean {
  // Tests may have programs in them whose imports lead nowhere.
  const isNew = path.startsWith("tests/") && !seen.has(path) &&
    existsSync(root + path);
  if (!isNew) return false;
  seen.add(path);
  return STARTS.test(Deno.readTextFileSync(root + path)) ||
    importsOf(path).some((it) => startsProcesses(it, seen));
}

/** As paths in the project. */
export const quickTests = (): string[] =>
  findTestFiles()
    .filter((path) => !LONG.test(path))
    .filter((path) => !startsProcesses(path));
