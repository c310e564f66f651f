/**
 * `deno task mutants` injects one-line bugs, called mutants, into copies of the
 * project, one at a time. A bug in a solution or the library must be caught by
 * a simulation, and a bug in a checker must be caught by a test file.
 * `--update` writes the results to docs/data/mutants.md.
 *
 * @module
 */
import { allMutants, type Mutant } from "./mutants/list.ts";
import { plant, root } from "./mutants/planting.ts";
import { huntWithTests, type TestCatch } from "./mutants/run_tests.ts";
import { runCommand } from "../workbench/cli/command.ts";
import { Arguments, type Command, usage } from "../workbench/run/arguments.ts";
import { number, toggle, UsageError } from "../checkers/util/flags.ts";
import { parseRun } from "../workbench/run/run_flags.ts";
import { SeedPool } from "../workbench/search/seed_pool.ts";
import { type SeedJob, type Verdict } from "../workbench/search/verdict.ts";
import { say } from "../workbench/cluster/terminal.ts";

const commandFlags = {
  "seeds": number("count", {
    value: "N",
    help: "maximum number of seeds per mutant",
    default: 1000,
  }),
  "update": toggle("write the results to docs/data/mutants.md"),
};

/** The command line. */
export const syntax: Command = {
  name: "mutants",
  synopsis: "[--seeds N] [--update] [NAME ...]",
  description:
    "Injects one-line bugs and searches for a seed that detects each bug.",
  flags: commandFlags,
  takesPositionals: true,
};

/** Parses the arguments. Throws a `UsageError` if they are invalid. */
export function parseMutantsOptions(args: readonly string[]) {
  const given = new Arguments(args, syntax);
  return { ...given.values(commandFlags), names: given.words };
}

/**
 * The share of the simulated mutants that must be caught. It is below 100%
 * because the seeds are random, so a search may miss a rare bug.
 */
const MUST_BE_CAUGHT = 0.95;

/** The result of searching for a seed that exposes a mutant's bug. */
export interface Catch {
  readonly mutant: Mutant;
  /**
   * The number of seeds that ran. If `verdict` is set, the last seed caught the
   * bug.
   */
  readonly seeds: number;
  readonly verdict?: Verdict;
  /** The number of those seeds that also fail without the bug. */
  readonly falseAlarms: number;
}

function* jobs(
  { script, flags, name }: Mutant,
  folder: string,
  seeds: number,
): Generator<SeedJob> {
  const run = parseRun([
    "--program",
    `${folder}/${script}`,
    ...flags.split(" "),
  ]);
  for (let i = 1; i <= seeds; i++) {
    yield { run: { ...run, seed: `${name}/${i}` } };
  }
}

/**
 * Runs seeds until one fails, and then reruns the same seeds without the bug to
 * detect false alarms.
 *
 * @throws {UnusableProgram} if the mutated program cannot run
 */
export async function hunt(
  mutant: Mutant,
  seeds: number,
  signal?: AbortSignal,
): Promise<Catch> {
  const folder = await Deno.makeTempDir({ prefix: "mutant-" });
  try {
    await plant(mutant, folder);
    const { count, verdict } = await firstFailure(
      jobs(mutant, folder, seeds),
      new SeedPool({
        programs: [`${folder}/${mutant.script}`],
        timeout: 60,
        project: folder,
        signal,
      }),
    );
    let falseAlarms = 0;
    await using pool = new SeedPool({
      programs: [`${root}/${mutant.script}`],
      timeout: 60,
      signal,
    });
    for await (const [, { valid }] of pool.all(jobs(mutant, root, count))) {
      if (valid === false) falseAlarms++;
    }
    return { mutant, seeds: count, verdict, falseAlarms };
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

async function firstFailure(
  jobs: Iterable<SeedJob>,
  pool: SeedPool,
): Promise<{ count: number; verdict?: Verdict }> {
  await using _ = pool;
  let count = 0;
  for await (const [, verdict] of pool.all(jobs)) {
    count++;
    if (verdict.valid === false) return { count, verdict };
  }
  return { count };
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
 * seeds or test also fail without the bug.
 */
type Description = readonly [outcome: string, alarm: string];

function describeSeeds({ seeds, verdict, falseAlarms }: Catch): Description {
  return [
    verdict
      ? `seed ${String(seeds).padStart(4)}  ${verdict.kinds.join(", ")}`
      : `NOT CAUGHT by ${seeds} seeds`,
    `${falseAlarms} of these seeds fail without the bug`,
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
export function updatePage(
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
  const { seeds, update, names } = parseMutantsOptions(Deno.args);
  const chosen = chosenMutants(names);
  const results: (Catch | TestCatch)[] = [];
  for (const mutant of chosen) {
    const result = "test" in mutant
      ? await huntWithTests(mutant, signal)
      : await hunt(mutant, seeds, signal);
    results.push(result);
    say(describe(result));
  }
  if (update) {
    const page = await Deno.readTextFile(PAGE);
    await Deno.writeTextFile(PAGE, updatePage(page, results));
  }
  say(`\n${results.filter(isCaught).length} of ${chosen.length} caught`);
  const simulated = results.filter((result) => "seeds" in result);
  const tested = results.filter((result) => "failedTest" in result);
  const isEnough = tested.every(isCaught) &&
    simulated.filter(isCaught).length >= MUST_BE_CAUGHT * simulated.length;
  return isEnough && results.every((result) => result.falseAlarms === 0)
    ? 0
    : 1;
}

if (import.meta.main) {
  await runCommand("mutants", () => usage(syntax), main);
}
