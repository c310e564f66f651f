/**
 * Runs the named test files and folders, or else all tests of the project.
 *
 * `--with-fmt`, `--with-lint` and `--with-types` add checks of the whole
 * project. The other arguments are passed to `deno test`.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findTestFiles } from "./find_tests.ts";
import { cpuFileOf } from "./slowest.ts";
import { runSuite } from "./suite.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

/** The report of a complete run. */
const REPORT = ".deno/tests.xml";

const CHECKS: ReadonlyMap<string, readonly string[]> = new Map([
  ["--with-fmt", ["fmt", "--check"]],
  ["--with-lint", ["lint"]],
  ["--with-types", ["task", "--quiet", "typecheck"]],
]);

const args = Deno.args.filter((arg) => !CHECKS.has(arg));
const namesFiles = args.some((arg, i) =>
  args[i - 1] !== "--filter" && existsSync(arg)
);

Deno.exit(
  await runSuite({
    files: namesFiles ? [] : findTestFiles().map((path) => ROOT + path),
    args,
    cpuFile: args.includes(`--junit-path=${REPORT}`)
      ? cpuFileOf(REPORT)
      : undefined,
    checks: Deno.args.map((arg) => CHECKS.get(arg))
      .filter((check) => check !== undefined),
  }),
);
