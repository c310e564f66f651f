/**
 * Runs test files, many of them in each thread: what they import is loaded and
 * compiled once for all of these, where `deno test` does it for each file anew.
 * `--quick` leaves out those that start processes; other arguments are those of
 * `deno test`.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { findTestFiles } from "./list_tests.ts";
import { quickTests } from "./quick.ts";

const root = new URL("../../../", import.meta.url);

/** So many files share a thread: fewer of those that open pages, which take long. */
const SHARE = { pages: 5, others: 16 };

/** Many tests wait: for other processes, for pages, for time to pass. */
const THREADS = navigator.hardwareConcurrency + 1;

/**
 * The test files by the thread that they share. Neighbours need much the same;
 * pages come first, as their tests take longest.
 *
 * @param paths in the project
 */
export function shared(paths: readonly string[]): string[][] {
  const all = paths.toSorted();
  const isPage = (path: string) => path.endsWith("_page_test.ts");
  return [
    ...chunks(all.filter(isPage), SHARE.pages),
    ...chunks(all.filter((it) => !isPage(it)), SHARE.others),
  ];
}

const chunks = <T>(all: readonly T[], size: number): T[][] =>
  all.flatMap((_, i) => i % size === 0 ? [all.slice(i, i + size)] : []);

/** Writes a file for each thread, which imports the test files; their paths. */
function write(folder: string, isQuick: boolean): string[] {
  return shared(isQuick ? quickTests() : findTestFiles()).map((paths, i) => {
    const file = `${folder}/${i}.ts`;
    const urls = paths.map((path) => new URL(path, root).href);
    Deno.writeTextFileSync(
      file,
      urls.map((url) => `import "${url}";\n`).join(""),
    );
    return file;
  });
}

async function run(args: readonly string[]): Promise<number> {
  const flags = args.filter((it) => it !== "--quick");
  const folder = Deno.makeTempDirSync({ prefix: "tests_" });
  try {
    const files = flags.some(existsSync)
      ? []
      : write(folder, flags.length < args.length);
    const child = new Deno.Command(Deno.execPath(), {
      args: [
        "test",
        "--config",
        fileURLToPath(new URL("deno.json", root)),
        "--no-check",
        "--frozen",
        "--allow-all",
        "--parallel",
        "--quiet",
        ...flags,
        ...files,
      ],
      env: {
        DENO_JOBS: Deno.env.get("DENO_JOBS") ?? `${THREADS}`,
        // What commands print to be typed again depends on who called them.
        RUN_SH: "",
      },
      stdout: "piped",
    }).spawn();
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
      Deno.addSignalListener(signal, () => child.kill(signal));
    }
    // A test's name says more than its thread's file.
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
