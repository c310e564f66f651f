/**
 * Type-checks every node program with the `deno` on PATH, and runs each one on
 * it as real processes. `.ci/oldest_deno` puts the oldest supported version
 * there, while this file and the workbench run on the current one.
 *
 * An argument names another checkout whose programs are tested instead.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { lessons } from "@glomers/lessons";
import { parseTestOptions } from "@glomers/cli/commands";
import { runTest } from "@glomers/store/run";
import { kindsOf } from "@glomers/cluster";
import { beyond } from "@glomers/cluster/workloads";
import { modulesBelow } from "@glomers/test-support/system";

/** A run of one node program. */
interface Trial {
  /** The program's path in the project. */
  readonly program: string;
  /** The flags of `test`, which override {@linkcode SHORT_RUN}. */
  readonly flags: string;
  readonly nodeArguments?: string;
  /** Whether the verdict must be valid. Most lessons are wrong on purpose. */
  readonly mustBeValid: boolean;
}

const SHORT_RUN = "--node-count 3 --rate 30 --time-limit 4 " +
  "--nemesis-interval 1 --seed oldest --no-report";

/** The number of simultaneous runs. They mostly wait for final reads. */
const CONCURRENT_RUNS = 8;

/**
 * An exception that indicates a missing API or unsupported syntax. `lib/` logs
 * exceptions and continues, so the verdict alone may not reveal one.
 */
const RUNTIME_ERROR =
  /^.*\b(TypeError|ReferenceError|SyntaxError|NotCapable)\b.*$/m;

const workloadOf = (flags: string): string =>
  /(?<=-w )\S+/.exec(flags)?.[0] ?? "";

/** Flags and node arguments for solutions that need more than a partition. */
const SPECIAL_TRIALS: readonly Trial[] = [
  {
    program: "broadcast.ts",
    flags: "-w broadcast --nemesis kill",
    mustBeValid: true,
  },
  {
    program: "beyond/lin_kv.ts",
    flags: "-w lin-kv --concurrency 2n --disk --time-limit 15 " +
      "--nemesis kill --nemesis-interval 4",
    nodeArguments: "--snapshot-every 10",
    mustBeValid: true,
  },
];

/** Returns a run of each solution, with the consistency that it guarantees. */
function solutionTrials(): Trial[] {
  return beyond.filter(({ flags }) => !flags.includes("--disk"))
    .map(({ script, flags }) => {
      const [models = ""] = /--consistency-models \S+/.exec(flags) ?? [];
      return {
        program: script,
        flags: `-w ${workloadOf(flags)} --nemesis partition ${models}`,
        mustBeValid: true,
      };
    });
}

function lessonTrials(): Trial[] {
  return lessons.flatMap(({ steps, exercise }) => {
    const workload = workloadOf(steps[0].claims[0].flags);
    return [...steps, exercise]
      .filter(({ program }) => program.startsWith("lessons/"))
      .map(({ program }) => ({
        program,
        flags: `-w ${workload} --nemesis partition`,
        mustBeValid: false,
      }));
  });
}

/**
 * Returns the paths of all files that run as a node. A lesson's shared modules
 * are tested through the programs that import them.
 */
function findPrograms(): string[] {
  return ["", "beyond/", "lessons/"].flatMap(modulesBelow).filter((path) =>
    Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url))
      .includes('/lib/maelstrom.ts";') && !path.includes("/shared/")
  );
}

/** Returns the first runtime error in each node's log. */
function errorsInLogs(storePath: string): string[] {
  const folder = join(storePath, "node-logs");
  if (!existsSync(folder)) return [];
  return [...Deno.readDirSync(folder)].flatMap(({ name }) =>
    RUNTIME_ERROR.exec(Deno.readTextFileSync(join(folder, name)))?.[0] ?? []
  );
}

/** Runs a program, and returns its problems. */
async function runTrial(root: string, trial: Trial): Promise<string[]> {
  const words = (text = ""): string[] => text.match(/\S+/g) ?? [];
  const result = await runTest(parseTestOptions([
    ...words(`${SHORT_RUN} ${trial.flags}`),
    "--bin",
    join(root, trial.program),
    "--",
    ...words(trial.nodeArguments),
  ]));
  const hasRun = result.operations > 0 && !result.isUnfinished &&
    !kindsOf(result).includes("error");
  const hasPassed = trial.mustBeValid ? result.valid === true : hasRun;
  const errors = errorsInLogs(result.storePath);
  if (hasPassed) return errors;
  return [...errors, `verdict: ${result.valid}`, ...result.explanation];
}

async function typeCheck(root: string, paths: string[]): Promise<string[]> {
  const { success, stderr } = await new Deno.Command("deno", {
    args: ["check", "--quiet", "--no-config", ...paths],
    cwd: root,
  }).output();
  return success ? [] : [new TextDecoder().decode(stderr)];
}

/** Runs all checks, and returns the exit code. */
async function main(root: string): Promise<number> {
  let passed = 0;
  let failed = 0;
  function report(name: string, problems: readonly string[]): void {
    console.log(`${name} ... ${problems.length === 0 ? "ok" : "FAILED"}`);
    for (const problem of problems) console.log(`  ${problem}`);
    if (problems.length === 0) passed++;
    else failed++;
  }

  const programs = findPrograms();
  const trials = [...SPECIAL_TRIALS, ...solutionTrials(), ...lessonTrials()];
  report(
    "every program has a run",
    programs.filter((path) => !trials.some(({ program }) => program === path)),
  );
  const files = [...programs, ...modulesBelow("lib/")]
    .filter((path) => existsSync(join(root, path)));
  report("types", await typeCheck(root, files));

  const queue = trials.values();
  await Promise.all(Array.from({ length: CONCURRENT_RUNS }, async () => {
    for (const trial of queue) {
      const { program, nodeArguments = "", flags } = trial;
      const command = `${program} ${nodeArguments}`.trim();
      report(`${workloadOf(flags)}: ${command}`, await runTrial(root, trial));
    }
  }));
  console.log(`${passed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

if (import.meta.main) {
  const project = resolve(import.meta.dirname ?? "", "../..");
  Deno.exit(await main(resolve(Deno.args[0] ?? project)));
}
