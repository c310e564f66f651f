/**
 * Runs that suit their programs: whoever takes another program, or a challenge,
 * is judged by what that program is for.
 *
 * @module
 */
import { resolve } from "pathe";
import { camel } from "../../checkers/util/flags.ts";
import { lessons } from "../../lessons/lessons.ts";
import { wordsOf } from "../../lessons/lesson.ts";
import { type SimulatedRun } from "../../workbench/cluster/run_options.ts";
import { parseRun } from "../../workbench/run/run_flags.ts";
import { knownWorkload } from "../../workbench/workloads/by_name.ts";
import {
  type Challenge,
  runArguments,
} from "../../workbench/workloads/challenges.ts";
import { programOf } from "./plan.ts";

/** A program: its path from the project's folder, and its text as it is now. */
export interface Written {
  readonly path: string;
  readonly text: string;
}

/** What a program serves; undefined if its text does not say so. */
export function workloadOf({ path, text }: Written): string | undefined {
  const [, served = ""] = /\bserve\(\s*["'`]([\w-]+)["'`]/.exec(text) ?? [];
  if (knownWorkload(served) !== undefined) return served;
  const step = lessons.flatMap(({ steps }) => steps)
    .find(({ program }) => program === path);
  return step && parseRun(wordsOf(step, step.claims[0])).workload;
}

/** Another workload, with its own flags as they are by default. */
export function withWorkload(
  run: SimulatedRun,
  workload: string,
): SimulatedRun {
  const flags = knownWorkload(workload)?.flags ?? {};
  return {
    ...run,
    workload,
    own: Object.fromEntries(
      Object.entries(flags).map(([flag, it]) => [camel(flag), it.default]),
    ),
  };
}

/**
 * Faults of other kinds. The first comes after twice the interval at the latest:
 * where the run could end before, the interval is a quarter of its time.
 */
export function withFaults(
  run: SimulatedRun,
  nemesis: SimulatedRun["nemesis"],
): SimulatedRun {
  const { nemesisInterval, timeLimit } = run;
  const mayMiss = nemesis.length > 0 && 2 * nemesisInterval > timeLimit;
  return {
    ...run,
    nemesis,
    nemesisInterval: mayMiss ? timeLimit / 4 : nemesisInterval,
  };
}

/** Another program, which has arguments of its own, and maybe another workload. */
export function withProgram(run: SimulatedRun, program: Written): SimulatedRun {
  const workload = workloadOf(program) ?? run.workload;
  const same = workload === run.workload ? run : withWorkload(run, workload);
  return { ...same, program: resolve(program.path), args: [] };
}

/**
 * A challenge's command, for a short while, with the same luck. The program stays
 * if it is for that; else it is the project's own.
 */
export function withChallenge(
  run: SimulatedRun,
  challenge: Challenge,
  text: string,
): SimulatedRun {
  const path = programOf(run);
  const asked = parseRun([
    ...runArguments(challenge, "short"),
    "--program",
    challenge.script,
    "--seed",
    run.seed,
  ]);
  const served = workloadOf({ path, text }) ?? asked.workload;
  return served === asked.workload
    ? { ...asked, program: run.program, args: run.args }
    : asked;
}
