/**
 * Nodes of other languages under virtual time: a plain broadcast in Go and C beside the
 * same one in TypeScript, and what kills leave in memory.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Program } from "../lib/maelstrom.ts";
import {
  buildProgram,
  type BuiltProgram,
} from "../workbench/cli/build/build_program.ts";
import { RunError } from "../workbench/cluster/nodes/node_host.ts";
import { simulate } from "../workbench/run/run.ts";
import { parseRun } from "../workbench/run/run_flags.ts";
import { challenges } from "../workbench/workloads/challenges.ts";
import eagerBroadcast from "./nodes/eager_broadcast.ts";
import { atLeast, atMost, noTarget, type Row } from "./row.ts";
import { measure } from "./simulation.ts";

const area = "modules";
const peer = "own target";

/** So many nodes are killed and started again. */
const KILLS = 1000;
/** The engine itself keeps up to so much, in MB; one node would take 2 to 7. */
const NOISE = 60;

/** A machine without the compiler has no such figures, and says so. */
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
  const { flags, timeLimit } = challenges.find((it) => it.id === id) ??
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
      const time = { area, figure, value: ms / 1000, unit: "s a run", peer };
      yield language === "Go" ? atMost(most, time) : noTarget(time);
      const pace = { ...time, value: realTime / ms, unit: "x real time" };
      yield language === "Go" ? atLeast(5, pace) : noTarget(pace);
    }
  }
  if (go === undefined) return;
  for (
    const [clocks, flags] of [
      ["right clocks", []],
      ["wrong clocks", ["--clock-skew", "500"]],
    ] as const
  ) {
    yield atMost(NOISE, {
      area,
      figure: `what ${KILLS} kills of nodes in Go leave in memory, ${clocks}`,
      value: leftBehind(go.path, flags),
      unit: "MB",
      peer,
    });
  }
}

/** Measured in a process of its own, in MB. */
function leftBehind(path: string, flags: readonly string[]): number {
  const { success, stdout } = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "-A",
      "--frozen",
      "--v8-flags=--expose-gc",
      fileURLToPath(import.meta.url),
      path,
      ...flags,
    ],
    stderr: "inherit",
  }).outputSync();
  if (!success) throw new Error("the process that kills nodes has failed");
  return Number(new TextDecoder().decode(stdout));
}

/** What is in use when all garbage is gone, in MB. */
async function inUse(): Promise<number> {
  const gc: unknown = Reflect.get(globalThis, "gc");
  for (let i = 0; i < 5; i++) {
    if (typeof gc === "function") gc();
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  return Deno.memoryUsage().rss / 1e6;
}

// As a process of its own: prints what the kills have left.
if (import.meta.main) {
  const [path, ...more] = Deno.args;
  const module = moduleAt(path);
  const flags =
    "--program - -w broadcast --node-count 5 --rate 1 --time-limit 20 " +
    "--nemesis kill --nemesis-interval 0.1";
  /** @returns how many nodes were killed */
  const run = async (seed: number) => {
    const { history } = await simulate(
      parseRun([...flags.split(" "), ...more, "--seed", `${seed}`]),
      module,
    );
    return history.filter(({ process, f }) =>
      process === "nemesis" && f === "kill"
    ).flatMap(({ value }) => value).length;
  };
  await run(0); // the compiler has its memory
  const before = await inUse();
  for (let kills = 0, seed = 1; kills < KILLS; seed++) kills += await run(seed);
  console.log(await inUse() - before);
}
