/**
 * Defines fly.io's test of a challenge, which is the lower of the two levels at
 * which a stage can be passed.
 *
 * @module
 */
import { type Stage } from "@glomers/exercises";
import { type SimulatedRun } from "@glomers/cluster/options";
import {
  challenges,
  runArguments,
  targetsOf,
} from "@glomers/cluster/workloads";
import { runWith } from "./stage_jobs.ts";
import { type FaultStep } from "@glomers/cluster/faults";
import { type Verdict } from "../verdict.ts";

/** The number of runs of a small test. A large test runs once. */
const RUNS = 3;
/** The most requests in a small test. */
const MAX_REQUESTS = 2000;
/** The same limit for executables, which run much more slowly. */
const MAX_TRACED_REQUESTS = 200;
/**
 * The shortest latency, in ms. Messages between real processes take time even
 * without `--latency`, so fly.io's test finds races that instant delivery hides.
 * This is half of a round trip to a service on Maelstrom; see dev/testing.md.
 */
const MIN_LATENCY = 0.08;
/**
 * The end of the long partition, in ms. Maelstrom's first partition lasts up to
 * 20 s, and our clients start within 1 s, so they see at least 18 s of this one.
 */
const PARTITION_END = 19_000;
/**
 * The number of short runs of a counter. Only its final reads are checked, so a
 * run of any length has one chance to show a stale read. With the whole run,
 * these find a bug that fails a third of all runs with a probability of 96%.
 */
const ENDINGS = 7;
const ENDING_FLAGS = "--time-limit 0.5 --nemesis=";

/** Returns the flags of fly.io's test, unless the stage is not on fly.io. */
export function flyIoFlags(stage: Stage): string | undefined {
  const challenge = challenges.find(({ id, also = [] }) =>
    [id, ...also].includes(stage.id)
  );
  return challenge && runArguments(challenge, "full").join(" ");
}

/** Returns the flags with which fly.io's test is simulated, if there is one. */
export function simulatedFlyIoFlags(stage: Stage): string | undefined {
  const flags = flyIoFlags(stage);
  if (flags === undefined) return undefined;
  const isInstant = runWith(flags, "-", "-").latencyMs < MIN_LATENCY;
  const latency = isInstant ? ` --latency ${MIN_LATENCY}` : "";
  return `${flags}${latency} --timing maelstrom`;
}

/** Returns a stage whose only limits are fly.io's performance targets. */
export function withFlyIoLimits(stage: Stage): Stage {
  const limits = targetsOf(stage.id) && stage.benchmark.limits;
  return { ...stage, benchmark: { ...stage.benchmark, limits } };
}

/** Checks whether fly.io sets limits. The benchmark is then fly.io's test. */
export const hasFlyIoLimits = (stage: Stage): boolean =>
  withFlyIoLimits(stage).benchmark.limits !== undefined;

/** Checks whether the benchmark is fly.io's test, even if its limits are waived. */
export const hasFlyIoBenchmark = ({ id }: Stage): boolean =>
  targetsOf(id) !== undefined;

/**
 * Returns the simulated runs of fly.io's test.
 *
 * @throws {RangeError} if the stage is not on fly.io
 */
export function flyIoRuns(
  stage: Stage,
  program: string,
  isExecutable = false,
): SimulatedRun[] {
  const flags = simulatedFlyIoFlags(stage);
  if (flags === undefined) {
    throw new RangeError(`fly.io has no test for stage ${stage.id}`);
  }
  const { rate, timeLimitSeconds, workload } = runWith(flags, program, "-");
  const limit = isExecutable ? MAX_TRACED_REQUESTS : MAX_REQUESTS;
  const length = rate * timeLimitSeconds > limit ? 1 : RUNS;
  const endings = workload === "g-counter" ? ENDINGS : 0;
  const [first, ...others] = [
    ...Array(length).fill(flags),
    ...Array(endings).fill(`${flags} ${ENDING_FLAGS}`),
  ].map((flags, index) => runWith(flags, program, `fly-${index + 1}`));
  // Only final reads can show that a node gave up. The other workloads show more
  // when the partitions come and go.
  const mustConverge = workload === "broadcast" || workload === "g-counter";
  return [mustConverge ? withLongPartition(first) : first, ...others];
}

/** Replaces a run's partitions with one that cuts off a minority for long. */
function withLongPartition(run: SimulatedRun): SimulatedRun {
  if (!run.nemesis.includes("partition")) return run;
  const minority = run.nodeIds.slice(0, Math.floor(run.nodeIds.length / 2));
  const links = minority.flatMap((node) =>
    run.nodeIds.slice(minority.length).map((peer) => [node, peer] as const)
  );
  const steps = [
    ...links.map((link): FaultStep => ({ at: 0, do: "cut", link })),
    ...links.map((link): FaultStep => ({
      at: PARTITION_END,
      do: "heal",
      link,
    })),
  ];
  return { ...run, nemesis: [], faultScript: { file: "faults.jsonl", steps } };
}

/** Checks whether Maelstrom would accept one of the runs of fly.io's test. */
export function passesFlyIo(
  stage: Stage,
  run: SimulatedRun,
  verdict: Verdict,
): boolean {
  if (verdict.asMaelstrom?.valid === true) return true;
  // In a short run, a slow node may complete no request of some type.
  const whole = runWith(flyIoFlags(stage)!, "-", "-");
  return run.timeLimitSeconds < whole.timeLimitSeconds &&
    verdict.valid === "unknown" && verdict.isHistoryValid === true;
}

/**
 * Returns a run of fly.io's own command in place of one with our long partition,
 * or undefined for any other run.
 */
export function withRandomPartitions(
  stage: Stage,
  run: SimulatedRun,
): SimulatedRun | undefined {
  if (run.faultScript === undefined) return undefined;
  const { nemesis } = runWith(flyIoFlags(stage)!, "-", "-");
  return { ...run, nemesis, faultScript: undefined };
}
