/**
 * Runs many test files in each thread, so that their shared imports are loaded
 * once. `deno test` would load them again for every file.
 *
 * The arguments are passed to `deno test`.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { findTestFiles } from "./find_tests.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const root = new URL("../../../", import.meta.url);

/**
 * The number of files per thread. Browser tests are slow, so they get smaller
 * groups.
 */
const SHARE = { pages: 5, others: 16 };

/**
 * One more thread than there are cores, because many tests spend time waiting.
 */
const THREADS = navigator.hardwareConcurrency + 1;

/**
 * Groups test files by thread. Adjacent files stay together because they have
 * similar imports, and browser tests come first because they take longest.
 *
 * @param paths paths relative to the project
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

/**
 * Writes one module per thread that imports its test files, and returns the
 * paths.
 */
function write(folder: string): string[] {
  return groupByThread(findTestFiles()).map(
    (paths, i) => {
      const file = `${folder}/${i}.ts`;
      const urls = paths.map((path) => new URL(path, root).href);
      Deno.writeTextFileSync(
        file,
        urls.map((url) => `import "${url}";\n`).join(""),
      );
      return file;
    },
  );
}

async function run(flags: readonly string[]): Promise<number> {
  const folder = Deno.makeTempDirSync({ prefix: "tests_" });
  try {
    const files = flags.some(existsSync) ? [] : write(folder);
    const child = new Deno.Command(Deno.execPath(), {
      args: [
        "test",
        ...LOCK_FLAGS,
        "--config",
        fileURLToPath(new URL("deno.json", root)),
        "--no-check",
        "--allow-all",
        "--parallel",
        "--quiet",
        ...flags,
        ...files,
      ],
      env: {
        DENO_JOBS: Deno.env.get("DENO_JOBS") ?? `${THREADS}`,
        // The commands that the CLI suggests must not depend on the caller.
        RUN_SH: "",
      },
      stdout: "piped",
    }).spawn();
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
      Deno.addSignalListener(signal, () => child.kill(signal));
    }
    // Omit the generated file names, which mean nothing to the reader.
    const lines = createInterface({ input: Readable.fromWeb(child.stdout) });
    for await (const line of lines) {
      console.log(line.replace(/[./\w]*\/tests_\w+\/\d+\.ts => /, ""));
    }
    return (await child.status).code;
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

if (import.meta.main) Deno.exit(await run(Deno.args));
