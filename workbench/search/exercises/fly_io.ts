/**
 * Compares the check of a stage with fly.io's test of the same challenge.
 *
 * @module
 */
import { type Stage } from "@glomers/maelstrom/exercises";
import { type SimulatedRun } from "@glomers/cluster/options";
import {
  challenges,
  knownWorkload,
  runArguments,
} from "@glomers/cluster/workloads";
import { type Seeds } from "../seeds.ts";
import { runOne } from "../shrink/isolator.ts";
import { runWith } from "./stage_jobs.ts";

/** The seeds with which fly.io's own flags are tried. */
const SEEDS: readonly string[] = ["fly-1", "fly-2", "fly-3"];
/** The most requests in such a run, because a learner is waiting. */
const MAX_REQUESTS = 2000;
/** The same limit for executables, which run much more slowly. */
const MAX_TRACED_REQUESTS = 200;

function flyIoFlags(stage: Stage): string | undefined {
  const challenge = challenges.find(({ id, also = [] }) =>
    [id, ...also].includes(stage.id)
  );
  return challenge && runArguments(challenge, "full").join(" ");
}

/**
 * Returns a note if a failing run is longer than fly.io's test, and the program
 * passes with the flags of that test.
 */
export async function shorterTestNotes(
  stage: Stage,
  { program, isExecutable, timeLimit }: SimulatedRun,
  seeds: Seeds,
): Promise<string[]> {
  const flags = flyIoFlags(stage);
  if (flags === undefined) return [];
  const runs = SEEDS.map((seed) => runWith(flags, program, seed));
  const [{ rate, timeLimit: duration }] = runs;
  const limit = isExecutable ? MAX_TRACED_REQUESTS : MAX_REQUESTS;
  if (timeLimit <= duration || rate * duration > limit) return [];
  for (const run of runs) {
    const verdict = await runOne(seeds, {
      run: { ...run, isExecutable, asMaelstrom: true },
    });
    if (verdict?.asMaelstrom?.valid !== true) return [];
  }
  return [
    `Your program passed ${runs.length} runs with fly.io's own flags, which ` +
    `last ${duration} s each. This stage is stricter: it found the failure ` +
    `in a run of ${timeLimit} s, in which faults can last longer.`,
  ];
}

/**
 * Replays a failing run with the checks of fly.io's test, and returns whether
 * Maelstrom would call it valid.
 */
export async function passesOnFlyIo(
  stage: Stage,
  run: SimulatedRun,
  seeds: Seeds,
): Promise<boolean> {
  const flags = flyIoFlags(stage);
  if (flags === undefined) return false;
  const { own, availability } = runWith(flags, run.program, run.seed);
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
