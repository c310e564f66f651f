/**
 * Compares the simulator with its limit, the minimal simulator, and whole
 * commands with those of an earlier release.
 *
 * @module
 */
import { join } from "node:path";
import { challenges } from "@glomers/cluster/workloads";
import { atLeast, type Row } from "../../row.ts";
import { extractCommit, ROOT, simulate } from "../commands.ts";
import { type Invocation, measure, measureInTurns } from "../measure.ts";
import { ratio } from "../ratios.ts";
import { inWorkspace } from "../workspace.ts";
import { reportRow } from "./check.ts";
import { manyKeysRows } from "./porcupine.ts";
import { longRunRows } from "./simulate.ts";
import { tracedRows } from "./traced.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const area = "speed";
const RELEASE = "10443e1e";
const ROUNDS = 3;

/** The targets, as multiples of the other command's figure. */
const LIMITS = { fuzz: 0.8, kafka: 0.35, echo: 0.5 } as const;

const RAFT = join(ROOT, "dev/bench/nodes/small_raft.ts");
const RAFT_CLAIMS = "-w lin-kv --disk --nemesis partition,kill,pause " +
  "--p-loss 0.1 --p-duplicate 0.05";
/** The number of runs of each search, enough to outlast the compiler's work. */
const RUNS = 1500;

const ONE_REQUEST = "-w echo --node-count 1 --time-limit 1 --rate 1";

function fuzzRow(): Row {
  const search = (runs: number) =>
    measure({
      argv: [
        join(ROOT, "run.sh"),
        ...`workbench fuzz ${RAFT_CLAIMS} --seed bench --json`.split(" "),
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
  const absolute = [ours, theirs]
    .map((rate) => Math.round(rate).toLocaleString("en")).join(" against ");
  return atLeast(LIMITS.fuzz, {
    area,
    figure: "fuzzing a plain Raft: messages per CPU second",
    value: ours / theirs,
    unit: "x the minimal simulator",
    peer: absolute,
    absolute,
  });
}

const withReport = ({ argv }: Invocation): Invocation => ({
  argv: argv.filter((word) => word !== "--no-report"),
});

function* releaseRows(release: string): Generator<Row> {
  const { flags } = challenges.find(({ id }) => id === "5b")!;
  const kafka = (root: string) =>
    simulate("kafka.ts", `${flags} --time-limit 20`, root);
  const echo = (root: string) =>
    withReport(simulate("echo.ts", ONE_REQUEST, root));
  const roots = [ROOT, release];
  // The first run downloads packages, and the second caches the bundles.
  measureInTurns(2, roots.map(echo));
  const comparisons = [
    ["5b without a report", kafka, LIMITS.kafka],
    ["5b by default", (root: string) => withReport(kafka(root)), LIMITS.kafka],
    ["one echo request", echo, LIMITS.echo],
  ] as const;
  for (const [work, command, limit] of comparisons) {
    const [ours, theirs] = measureInTurns(ROUNDS, roots.map(command));
    const other = `release ${RELEASE}`;
    yield ratio(
      "seconds",
      { area, work: `simulating ${work}`, ours, other, theirs },
      limit,
    );
  }
}

export const rows = (): Iterable<Row> =>
  inWorkspace(function* (workspace) {
    yield fuzzRow();
    const release = extractCommit(RELEASE, workspace.folder);
    if (release === undefined) {
      console.error(
        `Skipping the comparisons with ${RELEASE}, which Git lacks.`,
      );
    } else yield* releaseRows(release);
    yield* tracedRows(area, release);
    yield* manyKeysRows(area, workspace);
    yield reportRow(area, workspace);
    yield* longRunRows(area);
  });
