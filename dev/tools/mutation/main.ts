/**
 * `deno task dev mutation` measures how well a bare `deno test` checks the six
 * solutions and `lib/`. StrykerJS generates the mutants, and each runs in a new
 * process against only the tests that reach it.
 *
 * @module
 */
import { globSync } from "node:fs";
import { runCommand } from "@glomers/cli";
import { Random } from "@glomers/common/random";
import { UsageError } from "@glomers/flags";
import { Arguments, usage } from "@glomers/flags/command";
import { inform } from "@glomers/terminal";
import { root } from "../mutants/planting.ts";
import {
  InstrumentedCopy,
  type Mutant,
  type Outcome,
} from "./instrumented_copy.ts";
import { type Coverage, type TestCase } from "./plan.ts";
import { BARE_TESTS, commandFlags, syntax } from "./syntax.ts";

const SOURCES = "{echo,unique_ids,broadcast,counter,kafka,txn,lib/**/*}.ts";

function filesMatching(pattern: string): string[] {
  const files = globSync(pattern, { cwd: root }).sort();
  if (files.length === 0) throw new UsageError(`no file matches ${pattern}`);
  return files;
}

/** Maps each file to mutate to its chosen lines, or to undefined for all. */
function parseTargets(
  words: readonly string[],
): Map<string, number[] | undefined> {
  return new Map(words.flatMap((word) => {
    const [pattern, list] = word.split(":");
    const lines = list?.split(",").map(Number);
    return filesMatching(pattern).map((file) => [file, lines] as const);
  }));
}

/**
 * Returns the tests that reach a mutant. Code that runs while modules load, such
 * as a constant, can affect every test, so those that use its file go first.
 */
function testsFor(
  mutant: Mutant,
  all: readonly Mutant[],
  { atLoad, tests }: Coverage,
): TestCase[] {
  const reaching = (wanted: readonly Mutant[]): Coverage["tests"] => {
    const ids = new Set(wanted.map(({ id }) => id));
    return tests.filter(({ mutants }) => mutants.some((id) => ids.has(id)));
  };
  const neighbors = all.filter(({ fileName }) => fileName === mutant.fileName);
  const chosen = atLoad.includes(mutant.id)
    ? [...new Set([...reaching(neighbors), ...tests])]
    : reaching([mutant]);
  return chosen.map(({ mutants: _, ...test }) => test);
}

function describe(mutant: Mutant, source: string, outcome: Outcome): string {
  const { fileName, location: { start, end }, replacement } = mutant;
  const lines = source.split("\n");
  const original = [
    ...lines.slice(start.line, end.line),
    lines[end.line].slice(0, end.column),
  ].join("\n").slice(start.column);
  const excerpt = (code: string) => code.replaceAll(/\s+/g, " ").slice(0, 76);
  return `${fileName}:${start.line + 1} ${outcome}\n` +
    `  - ${excerpt(original)}\n  + ${excerpt(replacement)}`;
}

const isDetected = (outcome: Outcome): boolean =>
  outcome === "killed" || outcome === "endless";

function summarize(outcomes: readonly Outcome[]): string {
  const counts = [...Map.groupBy(outcomes.toSorted(), String)]
    .map(([outcome, { length }]) => `${length} ${outcome}`);
  const detected = outcomes.filter(isDetected).length;
  return `${detected} of ${outcomes.length} detected (${counts.join(", ")})`;
}

async function main(signal: AbortSignal): Promise<number> {
  const given = new Arguments(Deno.args, syntax);
  const {
    sample,
    seed = "0",
    tests = BARE_TESTS,
    jobs = navigator.hardwareConcurrency,
  } = given
    .values(commandFlags);
  const targets = parseTargets(
    given.words.length > 0 ? given.words : [SOURCES],
  );
  const sources = new Map(
    targets.keys().map((
      file,
    ) => [file, Deno.readTextFileSync(`${root}/${file}`)]),
  );
  await using copy = await InstrumentedCopy.create(sources, signal);
  const candidates = copy.mutants.filter(({ fileName, location }) =>
    targets.get(fileName)?.includes(location.start.line + 1) ?? true
  );
  if (candidates.length === 0) throw new UsageError("this code has no mutants");
  const drawn = new Set(new Random(seed).shuffle(candidates).slice(0, sample));
  inform(`Testing ${drawn.size} of ${candidates.length} mutants.`);
  const coverage = await copy.measureCoverage(filesMatching(tests));

  const outcomes: Outcome[] = [];
  const queue = candidates.filter((mutant) => drawn.has(mutant)).values();
  await Promise.all(Array.from({ length: jobs }, async () => {
    for (const mutant of queue) {
      const covering = testsFor(mutant, copy.mutants, coverage);
      const outcome = await copy.tryToKill(mutant, covering);
      outcomes.push(outcome);
      if (isDetected(outcome)) continue;
      inform(describe(mutant, sources.get(mutant.fileName)!, outcome));
    }
  }));
  inform(summarize(outcomes));
  return 0;
}

if (import.meta.main) await runCommand(syntax.name, () => usage(syntax), main);
