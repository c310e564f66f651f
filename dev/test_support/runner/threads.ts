/**
 * Puts many test files in each thread, so that their shared imports are loaded
 * once. `deno test` would load them again for every file.
 *
 * @module
 */
import { pathToFileURL } from "node:url";
import { RUNS_EVERY_TEST } from "@glomers/solutions/sizes";
import { withSlashes } from "@glomers/common/platform";

/**
 * The approximate number of files per thread. Each thread spends seconds on loading
 * and optimizing the same code, so the groups are large unless their tests are slow.
 */
const SHARE = RUNS_EVERY_TEST
  ? { pages: 12, commands: 8, others: 40, checkers: 20 }
  : { pages: 40, commands: 120, others: 160, checkers: 130 };

function kindOf(path: string): keyof typeof SHARE {
  if (path.endsWith("_page_test.ts")) return "pages";
  // The slow tests in these folders build packages and start many processes.
  const startsCommands = /\b(cli\/tests|tests\/package)\//.test(path);
  if (startsCommands && RUNS_EVERY_TEST) return "commands";
  return path.includes("checkers/tests/") ? "checkers" : "others";
}

/**
 * Groups test files by thread. Adjacent files stay together because they have
 * similar imports. Browsers and commands come first because they take longest.
 * The checkers' short groups come last, so that all cores are busy until the end.
 */
export function groupByThread(paths: readonly string[]): string[][] {
  const byKind = Object.groupBy(paths.map(withSlashes).toSorted(), kindOf);
  return (["pages", "commands", "others", "checkers"] as const)
    .flatMap((kind) => chunks(byKind[kind] ?? [], SHARE[kind]));
}

/** Splits files evenly, so that a few remaining ones need no thread of their own. */
function chunks(paths: readonly string[], share: number): string[][] {
  const count = Math.max(1, Math.round(paths.length / share));
  const size = Math.ceil(paths.length / count);
  return paths.flatMap((_, i) =>
    i % size === 0 ? [paths.slice(i, i + size)] : []
  );
}

/** Writes modules that each import a thread's files, and returns their paths. */
export function writeThreads(
  paths: readonly string[],
  folder: string,
): string[] {
  return (groupByThread(paths).map((group, i) => {
    // The padding makes the alphabetical order that of the groups.
    const module = `${folder}/${String(i).padStart(3, "0")}.ts`;
    Deno.writeTextFileSync(
      module,
      group.map((path) => `import "${pathToFileURL(path)}";\n`).join(""),
    );
    return module;
  }));
}
