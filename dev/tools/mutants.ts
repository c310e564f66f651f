/**
 * `deno task mutants` injects one-line bugs, called mutants, into copies of the
 * project, one at a time. A bug in a solution or the library must be caught by
 * the fuzzer, and a bug in a checker must be caught by a test file.
 * `--update` writes the results to docs/data/mutants.md.
 *
 * @module
 */
import { searchSpaceOfTarget } from "./targets.ts";
import { type Bug } from "./mutants/bug.ts";
import { allMutants } from "./mutants/list.ts";
import { ProjectCopy, root } from "./mutants/planting.ts";
import { huntWithTests, type TestCatch } from "./mutants/run_tests.ts";
import { runCommand } from "@glomers/cli";
import { Arguments, type Command, usage } from "@glomers/flags/command";
import { number, toggle, UsageError } from "@glomers/flags";
import { fuzz, type FuzzResult, isFailure } from "@glomers/search/fuzz";
import {
  jobsFlags,
  SeedPool,
  type SeedPoolOptions,
} from "@glomers/search/pool";
import { type Verdict } from "@glomers/search";
import { inform } from "@glomers/terminal";

const commandFlags = {
  "seeds": number("count", {
    value: "N",
    help: "maximum number of runs per mutant",
    default: 20_000,
  }),
  "update": toggle("write the results to docs/data/mutants.md"),
  ...jobsFlags,
};

/** The command line. */
export const syntax: Command = {
  name: "mutants",
  synopsis: "[--seeds N] [--update] [NAME ...]",
  description:
    "Injects one-line bugs and fuzzes each mutant until a run fails.",
  flags: commandFlags,
  takesPositionals: true,
};

/** Parses the arguments. Throws a `UsageError` if they are invalid. */
export function parseMutantsOptions(args: readonly string[]) {
  const given = new Arguments(args, syntax);
  return { ...given.values(commandFlags), names: given.words };
}

/** The result of fuzzing a mutant. */
export interface Catch {
  readonly mutant: Bug;
  /** The number of runs. If `verdict` is set, the last run caught the bug. */
  readonly seeds: number;
  readonly verdict?: Verdict;
  /** 1 if that run also fails without the bug, and otherwise 0. */
  readonly falseAlarms: number;
}

type PoolSettings = Pick<SeedPoolOptions, "size" | "signal">;

/** The CPU time limit of one run, in seconds. */
const TIMEOUT = 60;

/**
 * Fuzzes a mutant until a run fails, and then repeats that run without the bug
 * to detect a false alarm. The mutant's name is the seed.
 *
 * @throws {UnusableProgram} if the mutated program cannot run
 */
export async function hunt(
  mutant: Bug,
  maxRuns: number,
  copy: ProjectCopy,
  settings: PoolSettings = {},
): Promise<Catch> {
  await copy.plant(mutant);
  const { number, job, verdict } = await lastRun(
    mutant,
    maxRuns,
    copy.folder,
    settings,
  );
  if (!isFailure(verdict)) return { mutant, seeds: number, falseAlarms: 0 };
  const { program } =
    searchSpaceOfTarget(mutant.target, root, mutant.name).base;
  await using pool = new SeedPool({
    programs: [program],
    timeout: TIMEOUT,
    ...settings,
  });
  const control = await pool.run({ ...job, run: { ...job.run, program } });
  return {
    mutant,
    seeds: number,
    verdict,
    falseAlarms: Number(isFailure(control)),
  };
}

/**
 * Fuzzes a copy of the project, and returns the failure or else the last run.
 */
async function lastRun(
  { target, name, beyondClaims }: Bug,
  maxRuns: number,
  project: string,
  settings: PoolSettings,
): Promise<FuzzResult> {
  const space = searchSpaceOfTarget(target, project, name, beyondClaims);
  const programs = [space.base.program];
  await using pool = new SeedPool({
    programs,
    timeout: TIMEOUT,
    project,
    ...settings,
  });
  let last: FuzzResult | undefined;
  for await (
    const result of fuzz(space, pool, (number) => number <= maxRuns)
  ) {
    last = result;
    if (isFailure(result.verdict)) break;
  }
  if (last === undefined) {
    throw new RangeError("a search needs at least one run");
  }
  return last;
}

function isCaught(result: Catch | TestCatch): boolean {
  return "seeds" in result
    ? result.verdict !== undefined
    : result.failedTest !== undefined;
}

function describe(result: Catch | TestCatch): string {
  const { name, bug } = result.mutant;
  const [outcome, alarm] = "seeds" in result
    ? describeSeeds(result)
    : describeTests(result);
  const warning = result.falseAlarms > 0 ? `\n  FALSE ALARM: ${alarm}` : "";
  return `${name.padEnd(WIDTH)}${outcome}\n  ${bug}${warning}`;
}

/**
 * The outcome of the search for a mutant's bug, and the text to add if the same
 * run or test also fails without the bug.
 */
type Description = readonly [outcome: string, alarm: string];

function describeSeeds({ seeds, verdict }: Catch): Description {
  return [
    verdict
      ? `run ${String(seeds).padStart(5)}  ${verdict.kinds.join(", ")}`
      : `NOT CAUGHT by ${seeds} runs`,
    "this run also fails without the bug",
  ];
}

function describeTests({ mutant, failedTest }: TestCatch): Description {
  return [
    failedTest === undefined ? `NOT CAUGHT by ${mutant.test}` : mutant.test,
    `"${failedTest}" fails without the bug`,
  ];
}

/** The width of the name column. */
const WIDTH = 2 + Math.max(...allMutants.map(({ name }) => name.length));

const PAGE = `${root}/docs/data/mutants.md`;

/**
 * A pattern for the generated part of the page, which has one entry per mutant.
 */
const GENERATED = /(?<=<!-- generated by .*-->\n\n```text\n).*?(?=\n```)/s;

/**
 * Parses the entries of docs/data/mutants.md, keyed by name. Throws if there
 * are none.
 */
export function entriesOf(page: string): Map<string, string> {
  const [text] = GENERATED.exec(page) ?? [];
  if (text === undefined) {
    throw new Error("docs/data/mutants.md has no entries");
  }
  return new Map(
    text.split(/\n(?=\S)/).map((entry) => [entry.split(" ", 1)[0], entry]),
  );
}

/**
 * Returns the page with the new results and without the entries of removed
 * mutants.
 */
function updatePage(
  page: string,
  found: readonly (Catch | TestCatch)[],
): string {
  const entries = entriesOf(page);
  for (const result of found) entries.set(result.mutant.name, describe(result));
  const text = allMutants.flatMap(({ name }) => entries.get(name) ?? []);
  return page.replace(GENERATED, () => text.join("\n"));
}

/**
 * Returns the named mutants, or all if `names` is empty. Throws a `UsageError`
 * for an unknown name.
 */
function chosenMutants(names: readonly string[]): typeof allMutants {
  for (const name of names) {
    if (!allMutants.some((mutant) => mutant.name === name)) {
      const known = allMutants.map((mutant) => mutant.name).join(", ");
      throw new UsageError(`unknown mutant ${name}; choose from ${known}`);
    }
  }
  return allMutants.filter(({ name }) =>
    names.length === 0 || names.includes(name)
  );
}

async function main(signal: AbortSignal): Promise<number> {
  const { seeds, update, jobs, names } = parseMutantsOptions(Deno.args);
  const chosen = chosenMutants(names);
  const results: (Catch | TestCatch)[] = [];
  await using copy = await ProjectCopy.create();
  for (const mutant of chosen) {
    const result = "test" in mutant
      ? await huntWithTests(mutant, signal)
      : await hunt(mutant, seeds, copy, { size: jobs, signal });
    results.push(result);
    inform(describe(result));
  }
  if (update) {
    const page = await Deno.readTextFile(PAGE);
    await Deno.writeTextFile(PAGE, updatePage(page, results));
  }
  inform(`\n${results.filter(isCaught).length} of ${chosen.length} caught`);
  const isGood = (result: Catch | TestCatch) =>
    isCaught(result) && result.falseAlarms === 0;
  return results.every(isGood) ? 0 : 1;
}

if (import.meta.main) {
  await runCommand("mutants", () => usage(syntax), main);
}
