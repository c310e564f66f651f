/**
 * `deno task snapshots [TEST_FILE...]` rewrites the snapshots of the named test
 * files, or of all test files that use snapshots.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findTestFiles } from "./runner/list_tests.ts";
import { importsOf } from "./modules.ts";
import { REWRITE_FLAG } from "./snapshot.ts";

const root = new URL("../../", import.meta.url);

const SNAPSHOT_MODULE = new URL("snapshot.ts", import.meta.url).href
  .slice(root.href.length);

/** Returns the test files that import `snapshot.ts`, directly or indirectly. */
export function findSnapshotTests(): string[] {
  return findTestFiles().filter(usesSnapshots);
}

function usesSnapshots(testFile: string): boolean {
  const modules = new Set([testFile]);
  for (const path of modules) {
    // Programs that are quoted in a test can import files that do not exist.
    if (path.startsWith("tests/") && existsSync(new URL(path, root))) {
      for (const imported of importsOf(path)) modules.add(imported);
    }
  }
  return modules.has(SNAPSHOT_MODULE);
}

if (import.meta.main) {
  const files = Deno.args.length > 0
    ? Deno.args
    : findSnapshotTests().map((path) => fileURLToPath(new URL(path, root)));
  const { code } = await new Deno.Command(Deno.execPath(), {
    args: [
      "test",
      "--no-check",
      "--frozen",
      "--allow-all",
      "--quiet",
      ...files,
      "--",
      REWRITE_FLAG,
    ],
    // As in run_tests.ts: printed commands must not depend on the caller.
    env: { RUN_SH: "" },
  }).spawn().status;
  Deno.exit(code);
}
