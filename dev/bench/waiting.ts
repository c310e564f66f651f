/**
 * Measures how long a user waits: for the checks of ordinary Go answers, and for
 * the first command in a new clone. The last release runs in turn with this
 * version, so that both meet the same load. It is read from Git's history.
 *
 * @module
 */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import { MIN_AGE } from "@glomers/bundles";
import { INSTALLATION } from "@glomers/bundles/installation";
import { findStage } from "@glomers/exercises";
import { flyIoFlags } from "@glomers/search/exercises";
import { folderWith } from "@glomers/test-support/system";
import { atMost, noTarget, type Row } from "./row.ts";
import { LAST_RELEASE as BASELINE } from "@glomers/solutions/releases";

/** The slowdown beyond which a release must give a reason. */
const MAX_RATIO = 1.2;
const STAGES = ["3c", "3d", "4", "5b", "6b", "7b"];
/** The number of measurements of which the median counts. */
const ROUNDS = 3;
const README_EXAMPLE =
  "fuzz -w broadcast --bin examples/broadcast.py --nemesis partition --seed a";

/** Writes the files of a commit to a new folder, and returns its path. */
async function checkOut(commit: string, parent: string): Promise<string> {
  const folder = Deno.makeTempDirSync({ dir: parent });
  const archive = join(parent, "files.tar");
  execFileSync("git", ["-C", INSTALLATION, "archive", "-o", archive, commit]);
  execFileSync("tar", ["-xf", archive, "-C", folder]);
  // A bundle of younger files would be built again.
  await new Promise((resolve) => setTimeout(resolve, MIN_AGE));
  return folder;
}

/** Returns the wall time of a command of a clone, in seconds. */
function secondsOf(
  clone: string,
  args: string,
  cwd: string,
  expected: number = 0,
): number {
  const start = performance.now();
  const { status, stderr } = spawnSync(join(clone, "run.sh"), args.split(" "), {
    cwd,
    // Each clone has its own cache.
    env: { ...process.env, DENO_DIR: "" },
    encoding: "utf8",
  });
  if (status !== expected) {
    throw new Error(`${args} exited with ${status}:\n${stderr}`);
  }
  return (performance.now() - start) / 1000;
}

/** Repeats some measurements, and returns the median of each. */
async function medians(
  measure: () => number[] | Promise<number[]>,
): Promise<number[]> {
  const rounds: number[][] = [];
  while (rounds.length < ROUNDS) rounds.push(await measure());
  return rounds[0].map((_, i) =>
    rounds.map((round) => round[i]).sort((a, b) => a - b)[ROUNDS >> 1]
  );
}

function ratio(
  area: string,
  figure: string,
  [ours, theirs]: readonly number[],
  peer: string = BASELINE,
): Omit<Row, "target" | "pass"> {
  const sides = {
    ours: `${ours.toFixed(1)} s`,
    theirs: `${peer}: ${theirs.toFixed(1)} s`,
  };
  return {
    area,
    figure,
    value: ours / theirs,
    unit: "x",
    peer: `${sides.ours}, ${sides.theirs}`,
    sides,
  };
}

export async function* stageRows(): AsyncGenerator<Row> {
  using folder = folderWith({});
  const clones = [INSTALLATION, await checkOut(BASELINE, folder.path)];
  secondsOf(INSTALLATION, "new go project", folder.path);
  const project = join(folder.path, "project");
  const check = (clone: string, id: string): number => {
    const answer = Deno.readTextFileSync(
      `${import.meta.dirname}/nodes/go_answers/${id}.go`,
    );
    // A check follows an edit, so Go must compile and link again.
    Deno.writeTextFileSync(
      join(project, "cmd", findStage(id)!.exercise.id, "main.go"),
      `${answer}\nvar Edit = ${Date.now()}\n`,
    );
    return secondsOf(clone, id, project);
  };
  // The first check fills the caches of Deno and Go.
  for (const clone of clones) check(clone, STAGES[0]);
  let totals = [0, 0];
  for (const id of STAGES) {
    const times = await medians(() => clones.map((clone) => check(clone, id)));
    totals = totals.map((total, i) => total + times[i]);
    yield noTarget(ratio("stages", `the check of ${id}`, times));
  }
  yield atMost(MAX_RATIO, ratio("stages", "all six checks", totals));
  const flags = `${
    flyIoFlags(findStage("6b")!.stage)
  } --bin bin/txn --seed a --no-report`;
  const times = await medians(() =>
    ["simulate", "test"].map((command) =>
      secondsOf(INSTALLATION, `${command} ${flags}`, project)
    )
  );
  yield atMost(
    1,
    ratio("stages", "simulating fly.io's 6b", times, "in real time"),
  );
}

/** Measures the last commit, because it needs a new clone. */
export async function* firstCommandRows(): AsyncGenerator<Row> {
  const [first, second, oldFirst, oldSecond] = await medians(async () => {
    using folder = folderWith({});
    const times: number[] = [];
    for (const commit of ["HEAD", BASELINE]) {
      const clone = await checkOut(commit, folder.path);
      const run = (): number => secondsOf(clone, README_EXAMPLE, clone, 1);
      times.push(run(), run());
    }
    return times;
  });
  const area = "first_command";
  yield noTarget(ratio(area, "the first run", [first, oldFirst]));
  yield atMost(MAX_RATIO, ratio(area, "the second run", [second, oldSecond]));
  yield atMost(
    2,
    ratio(area, "cold against warm", [first, second], "the second run"),
  );
}
