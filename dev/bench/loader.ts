/**
 * Measures what it costs to give every node its own modules. The peer is the
 * same program as one shared module, simulated in the same process.
 *
 * @module
 */
import process from "node:process";
import { fileURLToPath } from "node:url";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { type SimulatedProgram } from "@glomers/cluster/simulation";
import { loadProgramFile } from "@glomers/search/worker";
import { atMost, type Row } from "./row.ts";
import { valid } from "./runs.ts";

/** Short runs with many starts, in which the loader's share is largest. */
const RUNS: Readonly<Record<string, string>> = {
  "echo.ts": "-w echo --node-count 5 --rate 10 --time-limit 1",
  "broadcast.ts": "-w broadcast --node-count 25 --rate 10 --time-limit 1",
  "beyond/lin_kv.ts": "-w lin-kv --node-count 5 --concurrency 2n --rate 50 " +
    "--time-limit 5 --disk --nemesis kill --nemesis-interval 2",
};

/** The two versions alternate for this many rounds, and the fastest counts. */
const ROUNDS = 30;
const RUNS_PER_ROUND = 30;

/** The highest acceptable ratio of the two CPU times. */
const MAX_RATIO = 1.15;

/** Returns the mean CPU time of a run, in ms. */
async function cpuTime(
  program: SimulatedProgram,
  flags: string,
): Promise<number> {
  const options = parseTestOptions(`--bin - --seed bench ${flags}`.split(" "));
  const start = process.cpuUsage();
  for (let run = 0; run < RUNS_PER_ROUND; run++) {
    valid(await simulate(options, program));
  }
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000 / RUNS_PER_ROUND;
}

export async function* rows(): AsyncGenerator<Row> {
  for (const [file, flags] of Object.entries(RUNS)) {
    const url = new URL(`../../${file}`, import.meta.url);
    const { default: sharedProgram } = await import(url.href);
    const ownProgram = await loadProgramFile(fileURLToPath(url));
    let [own, shared] = [Infinity, Infinity];
    for (let round = 0; round < ROUNDS; round++) {
      own = Math.min(own, await cpuTime(ownProgram, flags));
      shared = Math.min(shared, await cpuTime(sharedProgram, flags));
    }
    yield atMost(MAX_RATIO, {
      area: "loader",
      figure: `a short run of ${file}, with modules for each node`,
      value: own / shared,
      unit: "x shared modules",
      peer: "the same program, imported once",
      absolute: `${own.toFixed(2)} ms against ${shared.toFixed(2)} ms`,
    });
  }
}
