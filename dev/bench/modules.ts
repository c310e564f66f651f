/**
 * Benchmarks WebAssembly nodes in the simulator. It compares Go, C and
 * TypeScript implementations of the same simple broadcast algorithm, and checks
 * that killed nodes do not leak memory.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Program } from "@glomers/maelstrom";
import { buildProgram, type BuiltProgram } from "@glomers/cli/commands";
import { RunError } from "@glomers/common";
import { simulate } from "@glomers/cluster/run";
import { parseRun } from "@glomers/cluster/options";
import { challenges } from "@glomers/cluster/workloads";
import eagerBroadcast from "./nodes/eager_broadcast.ts";
import { atLeast, atMost, noTarget, type Row } from "./row.ts";
import { measure } from "./simulation.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const area = "modules";
const peer = "own target";

/** The number of node restarts in the leak check. */
const KILLS = 1000;
/**
 * The memory growth that the leak check allows, in MB, because V8 itself
 * retains some memory. Each leaked node would add 2 to 7 MB.
 */
const NOISE = 60;

/**
 * Builds a node program. If the build fails, prints the reason and returns
 * undefined.
 */
function build(name: string): BuiltProgram | undefined {
  try {
    return buildProgram(
      fileURLToPath(new URL(`nodes/${name}`, import.meta.url)),
    );
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    console.error(error.message);
    return undefined;
  }
}

const moduleAt = (path: string) =>
  new WebAssembly.Module(Deno.readFileSync(path));

const flagsOf = (id: string): string => {
  const { flags, timeLimit } =
    challenges.find((challenge) => challenge.id === id) ??
      { flags: "", timeLimit: { full: 0 } };
  return `${flags} --time-limit ${timeLimit.full}`;
};

export async function* rows(): AsyncGenerator<Row> {
  using go = build("go_broadcast");
  using c = build("eager_broadcast.c");
  const languages: readonly [
    string,
    Program | WebAssembly.Module | undefined,
  ][] = [
    ["Go", go && moduleAt(go.path)],
    ["C", c && moduleAt(c.path)],
    ["TypeScript", eagerBroadcast],
  ];
  for (const [id, most] of [["3b", 0.2], ["3d", 5]] as const) {
    for (const [language, program] of languages) {
      if (program === undefined) continue;
      const { ms, realTime } = await measure(program, flagsOf(id));
      const figure = `${id}, a plain broadcast in ${language}`;
      const time = { area, figure, value: ms / 1000, unit: "s per run", peer };
      yield language === "Go" ? atMost(most, time) : noTarget(time);
      const pace = { ...time, value: realTime / ms, unit: "x real time" };
      yield language === "Go" ? atLeast(5, pace) : noTarget(pace);
    }
  }
  if (go === undefined) return;
  for (
    const [clocks, flags] of [
      ["accurate clocks", []],
      ["skewed clocks", ["--clock-skew", "500"]],
    ] as const
  ) {
    yield atMost(NOISE, {
      area,
      figure: `memory retained after ${KILLS} kills of Go nodes, ${clocks}`,
      value: retainedMemory(go.path, flags),
      unit: "MB",
      peer,
    });
  }
}

/**
 * Kills nodes repeatedly in a separate process, and returns the memory that the
 * process retains afterward, in MB.
 */
function retainedMemory(path: string, flags: readonly string[]): number {
  const { success, stdout } = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "-A",
      "--v8-flags=--expose-gc",
      fileURLToPath(import.meta.url),
      path,
      ...flags,
    ],
    stderr: "inherit",
  }).outputSync();
  if (!success) {
    throw new Error("the subprocess for the memory leak check failed");
  }
  return Number(new TextDecoder().decode(stdout));
}

/** Returns the resident memory after garbage collection, in MB. */
async function inUse(): Promise<number> {
  const gc: unknown = Reflect.get(globalThis, "gc");
  for (let i = 0; i < 5; i++) {
    if (typeof gc === "function") gc();
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  return Deno.memoryUsage().rss / 1e6;
}

// Entry point of the subprocess, which prints the retained memory.
if (import.meta.main) {
  const [path, ...more] = Deno.args;
  const module = moduleAt(path);
  const flags =
    "--program - -w broadcast --node-count 5 --rate 1 --time-limit 20 " +
    "--nemesis kill --nemesis-interval 0.1";
  /** Runs one seed and returns the number of nodes that were killed. */
  const run = async (seed: number) => {
    const { history } = await simulate(
      parseRun([...flags.split(" "), ...more, "--seed", `${seed}`]),
      module,
    );
    return history.filter(({ process, f }) =>
      process === "nemesis" && f === "kill"
    ).flatMap(({ value }) => value).length;
  };
  await run(0); // Let the compiler allocate its memory before measuring.
  const before = await inUse();
  for (let kills = 0, seed = 1; kills < KILLS; seed++) kills += await run(seed);
  console.log(await inUse() - before);
}
