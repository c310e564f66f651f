/**
 * Compares the startup time of `broadcast.ts` with that of its executable. Both
 * use the Deno that `.ci/compile` selects.
 *
 * @module
 */
import { execFileSync } from "node:child_process";
import { INSTALLATION } from "@glomers/bundles/installation";
import { fastest, INIT, startUp } from "./library.ts";
import { noTarget, type Row } from "./row.ts";

const RUNS = 25;

/** Returns the time to `init_ok` of the script with the given cache, in ms. */
function startScript(deno: string, cache: string): Promise<number> {
  const script = `${INSTALLATION}broadcast.ts`;
  return startUp([
    "env",
    `DENO_DIR=${cache}`,
    deno,
    "run",
    "--no-config",
    script,
  ], INIT);
}

export async function* rows(): AsyncGenerator<Row> {
  const folder = Deno.makeTempDirSync();
  try {
    execFileSync(`${INSTALLATION}.ci/compile`, [folder]);
    const compiler = `${folder}/deno`;
    const current = Deno.execPath();
    const emptyCache = (): string => Deno.makeTempDirSync({ dir: folder });
    const cases = {
      "current Deno, script, empty cache": () =>
        startScript(current, emptyCache()),
      "current Deno, script, warm cache": () =>
        startScript(current, `${folder}/current_cache`),
      "compiler's Deno, script, empty cache": () =>
        startScript(compiler, emptyCache()),
      "compiler's Deno, script, warm cache": () =>
        startScript(compiler, `${folder}/compiler_cache`),
      "compiler's Deno, executable": () =>
        startUp(["env", `${folder}/broadcast`], INIT),
    };
    const times = await fastest(RUNS, ...Object.values(cases));
    const version = execFileSync(compiler, ["-V"], { encoding: "utf8" }).trim();
    yield* Object.keys(cases).map((figure, i) =>
      noTarget({
        area: "startup",
        figure,
        value: times[i],
        unit: "ms",
        peer: `the compiler is ${version}`,
      })
    );
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}
