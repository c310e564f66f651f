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
  knownWorkload,
  runArguments,
  targetsOf,
} from "@glomers/cluster/workloads";
import { runOne, type Seeds } from "../seeds.ts";
import { runWith } from "./stage_jobs.ts";

/** The number of runs of a small test. A large test runs once. */
const RUNS = 3;
/** The most requests in a small test. */
const MAX_REQUESTS = 2000;
/** The same limit for executables, which run much more slowly. */
const MAX_TRACED_REQUESTS = 200;
/**
 * The shortest latency, in ms. Messages between real processes take time even
 * without `--latency`, so fly.io's test finds races that instant delivery hides.
 */
const MIN_LATENCY = 0.5;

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
  return isInstant ? `${flags} --latency ${MIN_LATENCY}` : flags;
}

/** Returns a stage whose only limits are fly.io's performance targets. */
export function withFlyIoLimits(stage: Stage): Stage {
  const limits = targetsOf(stage.id) && stage.benchmark.limits;
  return { ...stage, benchmark: { ...stage.benchmark, limits } };
}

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
  const { rate, timeLimitSeconds } = runWith(flags, program, "-");
  const limit = isExecutable ? MAX_TRACED_REQUESTS : MAX_REQUESTS;
  const length = rate * timeLimitSeconds > limit ? 1 : RUNS;
  return Array.from(
    { length },
    (_, index) => runWith(flags, program, `fly-${index + 1}`),
  );
}

/**
 * Checks whether a failing run demands more than fly.io's test, because it is
 * longer or because the checks of that test accept it.
 */
export async function isStricterThanFlyIo(
  stage: Stage,
  run: SimulatedRun,
  seeds: Seeds,
): Promise<boolean> {
  const flags = flyIoFlags(stage);
  if (flags === undefined) return false;
  const { own, availability, timeLimitSeconds } = runWith(
    flags,
    run.program,
    run.seed,
  );
  if (run.timeLimitSeconds > timeLimitSeconds) return true;
  // The varied flags shape the requests, and the others select the checks.
  const varied = Object.keys(knownWorkload(run.workload)?.variations ?? {})
    .map((name) => [name, run.own[name]]);
  const verdict = await runOne(seeds, {
    run: {
      ...run,
      own: { ...own, ...Object.fromEntries(varied) },
      availability,
      asMaelstrom: true,
    },
  });
  return verdict?.asMaelstrom?.valid === true;
}
