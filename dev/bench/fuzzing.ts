/**
 * Measures how quickly each search method finds the mutants and the subtle Raft
 * bugs. A search is given only the claims of the solution that contains the
 * bug. A failure counts only if the same run passes without the bug.
 *
 * @module
 */
import { targets } from "../tools/targets.ts";
import { type Bug } from "../tools/mutants/bug.ts";
import { mutants as allMutants } from "../tools/mutants/list.ts";
import { ProjectCopy, root } from "../tools/mutants/planting.ts";
import { subtleRaftBugs } from "../tools/mutants/subtle_raft.ts";
import { median } from "@glomers/checkers/history";
import { isFailure } from "@glomers/search/fuzz";
import { SeedPool } from "@glomers/search/pool";
import { atLeast, noTarget, type Row } from "./row.ts";
import {
  COMMON_LIMIT,
  CPU_LIMITS,
  type Found,
  type Method,
  METHODS,
} from "./fuzzing/methods.ts";

const area = "fuzzing";

/**
 * The time above which fixed seeds do not find a bug right away, in CPU
 * seconds.
 */
const HARD = 1;

/** The CPU seconds to the first failure, for each method that found one. */
type Times = Partial<Record<Method, number>>;

/**
 * The mutants that cannot be measured, because they can loop forever and the
 * measuring process has no watchdog. `./run.sh mutants` covers them.
 */
const LOOPING = ["lib-ids-reused"];

/** @param control a pool that runs the solutions without any bug */
async function measure(
  bug: Bug,
  copy: ProjectCopy,
  control: SeedPool,
): Promise<Times> {
  await copy.plant(bug);
  const script = `${copy.folder}/dev/bench/fuzzing/search_process.ts`;
  const { success, stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--quiet",
      "--allow-all",
      script,
      bug.target,
      `bench/${bug.name}`,
    ],
    stderr: "inherit",
  }).output();
  if (!success) throw new Error(`the search for ${bug.name} failed`);
  const found: Partial<Record<Method, Found>> = JSON.parse(
    new TextDecoder().decode(stdout),
  );
  const program = `${root}${targets[bug.target].program}`;
  const times: Times = {};
  for (const method of METHODS) {
    if (found[method] === undefined) continue;
    const { seconds, job } = found[method];
    if (
      isFailure(await control.run({ ...job, run: { ...job.run, program } }))
    ) {
      console.error(
        `      ${bug.name}: the failure of ${method} also occurs without the bug`,
      );
    } else {
      times[method] = seconds;
    }
  }
  return times;
}

/** Measures the bugs on all cores. */
async function measureAll(bugs: readonly Bug[]): Promise<Map<Bug, Times>> {
  const results = new Map<Bug, Times>();
  const queue = bugs.values();
  const programs = new Set(
    bugs.map(({ target }) => `${root}${targets[target].program}`),
  );
  await using control = new SeedPool({
    programs: [...programs],
    size: 1,
    timeout: 60,
  });
  const lane = async () => {
    await using copy = await ProjectCopy.create();
    for (const bug of queue) {
      const times = await measure(bug, copy, control);
      results.set(bug, times);
      const cells = METHODS.map((method) =>
        `${method} ${times[method]?.toFixed(2) ?? "-"}`
      );
      console.error(`      ${bug.name}: ${cells.join(", ")}`);
    }
  };
  await Promise.all(
    Array.from({ length: navigator.hardwareConcurrency }, lane),
  );
  return results;
}

const isFound = (time: number | undefined, limit: number): time is number =>
  time !== undefined && time <= limit;

/**
 * Returns how many times faster one method is than another on each bug that
 * both find.
 */
function speedups(
  results: readonly Times[],
  method: Method,
  baseline: Method,
): number[] {
  return results.flatMap(({ [method]: time, [baseline]: other }) =>
    isFound(time, COMMON_LIMIT) && isFound(other, COMMON_LIMIT)
      ? [other / time]
      : []
  );
}

function speedupRow(figure: string, ratios: readonly number[]) {
  return {
    area,
    figure,
    value: median(ratios),
    unit: "×",
    peer: `${ratios.length} bugs`,
  };
}

export async function* rows(): AsyncGenerator<Row> {
  const mutants = allMutants.filter(({ name }) => !LOOPING.includes(name));
  const results = await measureAll([...subtleRaftBugs, ...mutants]);
  const timesOf = (bugs: readonly Bug[]) =>
    bugs.flatMap((bug) => results.get(bug) ?? []);
  const count = (bugs: readonly Bug[], method: Method, limit: number) =>
    timesOf(bugs).filter((times) => isFound(times[method], limit)).length;
  const groups = [["mutants", mutants, mutants.length], [
    "Raft bugs",
    subtleRaftBugs,
    12,
  ]] as const;
  for (const [name, bugs, target] of groups) {
    const common = {
      area,
      unit: `of ${bugs.length}`,
      peer: "no flags for particular bugs",
    };
    for (const method of METHODS) {
      const figure = `${name} found within ${COMMON_LIMIT} CPU s, ${method}`;
      yield noTarget({
        ...common,
        figure,
        value: count(bugs, method, COMMON_LIMIT),
      });
    }
    const limit = CPU_LIMITS.guided;
    const figure = `${name} found within ${limit} CPU s, guided`;
    yield atLeast(target, {
      ...common,
      figure,
      value: count(bugs, "guided", limit),
    });
  }
  const all = [...results.values()];
  const hard = all.filter(({ fixed }) => fixed !== undefined && fixed > HARD);
  yield atLeast(
    3,
    speedupRow(
      "median speedup over fixed seeds",
      speedups(all, "guided", "fixed"),
    ),
  );
  yield noTarget(speedupRow(
    `median speedup where fixed seeds take over ${HARD} s`,
    speedups(hard, "guided", "fixed"),
  ));
  for (const method of METHODS) {
    const value = all.reduce(
      (sum, times) => sum + Math.min(times[method] ?? Infinity, COMMON_LIMIT),
      0,
    );
    const peer = `a bug that is not found counts as ${COMMON_LIMIT} s`;
    yield noTarget({
      area,
      figure: `CPU time for all bugs, ${method}`,
      value,
      unit: "s",
      peer,
    });
  }
}
