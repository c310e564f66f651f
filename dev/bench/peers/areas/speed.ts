/**
 * Compares the fuzzer with the minimal simulator, and a traced node's start
 * with an untraced one.
 *
 * @module
 */
import { join } from "node:path";
import { atLeast, type Row } from "../../row.ts";
import { ROOT } from "../commands.ts";
import { measure } from "../measure.ts";
import { inWorkspace } from "../workspace.ts";
import { tracedRows } from "./traced.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const area = "speed";

/** The target, as a multiple of the minimal simulator's speed. */
const TARGET = 0.8;

const RAFT = join(ROOT, "dev/bench/nodes/small_raft.ts");
const RAFT_CLAIMS = "-w lin-kv --disk --nemesis partition,kill,pause " +
  "--p-loss 0.1 --p-duplicate 0.05";
/** The number of runs of each search, enough to outlast the compiler's work. */
const RUNS = 1500;

function fuzzRow(): Row {
  const search = (runs: number) =>
    measure({
      argv: [
        join(ROOT, "run.sh"),
        ...`fuzz ${RAFT_CLAIMS} --seed bench --json`.split(" "),
        `--runs=${runs}`,
        `--program=${RAFT}`,
      ],
    });
  search(20); // Fill the caches.
  const fuzz = search(RUNS);
  const driver = join(ROOT, "dev/bench/peers/minimal_simulator.ts");
  const minimal = measure({
    argv: [
      Deno.execPath(),
      "run",
      ...LOCK_FLAGS,
      "--allow-all",
      driver,
      RAFT,
      `${RUNS}`,
    ],
  });
  const ours = JSON.parse(fuzz.stdout).messages / fuzz.seconds;
  const theirs = Number(minimal.stdout) / minimal.seconds;
  const [ourRate, theirRate] = [ours, theirs]
    .map((rate) => Math.round(rate).toLocaleString("en"));
  return atLeast(TARGET, {
    area,
    figure: "fuzzing a plain Raft: messages per CPU second",
    value: ours / theirs,
    unit: "x the minimal simulator",
    peer: `${ourRate} against ${theirRate}`,
    sides: { ours: ourRate, theirs: `the minimal simulator: ${theirRate}` },
  });
}

export const rows = (): Iterable<Row> =>
  inWorkspace(function* ({ folder }) {
    yield fuzzRow();
    yield* tracedRows(area, folder);
  });
