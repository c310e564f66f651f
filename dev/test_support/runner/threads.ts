/**
 * Puts many test files in each thread, so that their shared imports are loaded
 * once. `deno test` would load them again for every file.
 *
 * @module
 */
import { pathToFileURL } from "node:url";

/** The test files that each generated module imports, by the module's path. */
export type Threads = ReadonlyMap<string, readonly string[]>;

/**
 * The number of files per thread. Browser tests are slow, so they get smaller
 * groups.
 */
const SHARE = { pages: 5, others: 16 };

/**
 * Groups test files by thread. Adjacent files stay together because they have
 * similar imports, and browser tests come first because they take longest.
 */
export function groupByThread(paths: readonly string[]): string[][] {
  const all = paths.toSorted();
  const isPage = (path: string) => path.endsWith("_page_test.ts");
  return [
    ...chunks(all.filter(isPage), SHARE.pages),
    ...chunks(all.filter((file) => !isPage(file)), SHARE.others),
  ];
}

const chunks = <T>(all: readonly T[], size: number): T[][] =>
  all.flatMap((_, i) => i % size === 0 ? [all.slice(i, i + size)] : []);

/** Writes one module per thread, which imports the thread's test files. */
export function writeThreads(
  paths: readonly string[],
  folder: string,
): Threads {
  return new Map(
    groupByThread(paths).map((group, i) => {
      // The padding makes the alphabetical order that of the groups.
      const module = `${folder}/${String(i).padStart(3, "0")}.ts`;
      Deno.writeTextFileSync(
        module,
        group.map((path) => `import "${pathToFileURL(path)}";\n`).join(""),
      );
      return [module, group];
    }),
  );
}
