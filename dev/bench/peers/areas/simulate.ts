/**
 * Measures the whole `simulate` command on challenges 3d and 5b, and on a long
 * Kafka run.
 *
 * @module
 */
import { challenges } from "@glomers/cluster/workloads";
import { atMost, noTarget, type Row } from "../../row.ts";
import { simulate } from "../commands.ts";
import { type Cost, measure } from "../measure.ts";
import { GROWTH, growth } from "../ratios.ts";
import { inWorkspace } from "../workspace.ts";

const area = "simulate";

/** The duration of fly.io's tests for challenges 3d and 5b, in seconds. */
const TIME_LIMIT = 20;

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

export const rows = (): Iterable<Row> => inWorkspace(challengeRows);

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
