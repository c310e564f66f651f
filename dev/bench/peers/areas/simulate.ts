/**
 * Measures the whole `simulate` command: on challenges 3d and 5b, on the tiny
 * runs that shrinking and fuzzing consist of, and on a long Kafka run.
 *
 * @module
 */
import { challenges } from "@glomers/cluster/workloads";
import { atMost, noTarget, type Row } from "../../row.ts";
import { EXIT, extractCommit, ROOT, simulate } from "../commands.ts";
import { type Cost, measure } from "../measure.ts";
import { GROWTH, growth, ratio } from "../ratios.ts";
import { inWorkspace, type Workspace } from "../workspace.ts";

const area = "simulate";

/** The duration of fly.io's tests for challenges 3d and 5b, in seconds. */
const TIME_LIMIT = 20;

/** The release with which the cost of a tiny run is compared. */
const RELEASE = "d4a792c";
/** The CPU time of a tiny run in that release on two AMD EPYC cores, in ms. */
const RELEASE_MS = 3.4;
/** The target for a tiny run, as a multiple of the release's CPU time. */
const TINY_LIMIT = 0.25;
/** The flags of a tiny run, which has six requests on average. */
const TINY_FLAGS = "-w lin-kv --node-count 3 --concurrency 2n --rate 6 " +
  "--time-limit 1";
/** The number of tiny runs that start the workers and warm up the compiler. */
const WARM_UP_SEEDS = 1000;
const MEASURED_SEEDS = 3000;

/** The duration of the long Kafka run, in seconds. */
const HALF_AN_HOUR = 1800;
/** The memory target for the long Kafka run, in MB. */
const LONG_RUN_MEMORY = 1000;

function measureChallenge(id: string, seconds: number): Cost {
  const challenge = challenges.find((challenge) => challenge.id === id);
  if (challenge === undefined) throw new Error(`unknown challenge ${id}`);
  const limits = `--time-limit ${seconds} --seed-timeout ${HALF_AN_HOUR}`;
  return measure(simulate(challenge.script, `${challenge.flags} ${limits}`));
}

function* challengeRows(): Generator<Row> {
  measureChallenge("5b", 1); // Fill Deno's caches.
  const broadcast = measureChallenge("3d", TIME_LIMIT);
  const kafka = measureChallenge("5b", TIME_LIMIT);
  for (const [id, cost] of [["3d", broadcast], ["5b", kafka]] as const) {
    yield noTarget({
      area,
      figure: `${id}, the whole command: CPU time`,
      value: cost.seconds,
      unit: "s",
      peer: `${cost.megabytes.toFixed()} MB of peak memory`,
    });
  }
  // There is no such row for 3d, because each read returns all values so far,
  // which makes the history itself grow quadratically.
  const longer = measureChallenge("5b", TIME_LIMIT * GROWTH);
  yield* growth(area, "simulating 5b", kafka, longer);
}

/**
 * Returns the cost of one more tiny run in a search, which is the difference
 * between a long and a short search divided by the number of additional seeds.
 */
function measureTinyRun(root: string): Cost {
  const search = (seeds: number) =>
    measure({
      ...simulate("beyond/lin_kv.ts", `${TINY_FLAGS} --seeds ${seeds}`, root),
      // A run is inconclusive if none of its few compare-and-sets succeeds.
      codes: [EXIT.valid, EXIT.unknown],
    });
  search(2); // Fill Deno's caches.
  const short = search(WARM_UP_SEEDS);
  const long = search(WARM_UP_SEEDS + MEASURED_SEEDS);
  return { ...long, seconds: (long.seconds - short.seconds) / MEASURED_SEEDS };
}

function tinyRunRow(workspace: Workspace): Row {
  const ours = measureTinyRun(ROOT);
  const release = extractCommit(RELEASE, workspace.folder);
  const reference = release === undefined
    ? {
      other: `the time recorded for ${RELEASE}`,
      theirs: { ...ours, seconds: RELEASE_MS / 1000 },
    }
    : { other: `release ${RELEASE}`, theirs: measureTinyRun(release) };
  const work = "a tiny lin-kv run";
  return ratio("seconds", { area, work, ours, ...reference }, TINY_LIMIT);
}

export const rows = (): Iterable<Row> =>
  inWorkspace(function* (workspace) {
    yield* challengeRows();
    yield tinyRunRow(workspace);
  });

/** Measures half an hour of challenge 5b, at 1,000 requests per second. */
export function longRunRows(area: string): Iterable<Row> {
  return inWorkspace(function* () {
    const { seconds, megabytes } = measureChallenge("5b", HALF_AN_HOUR);
    yield atMost(LONG_RUN_MEMORY, {
      area,
      figure: "30 minutes of Kafka at 1,000 requests per second: peak memory",
      value: megabytes,
      unit: "MB",
      peer: `${seconds.toFixed(1)} s of CPU time`,
    });
  });
}
