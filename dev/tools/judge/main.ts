/**
 * `deno task judge` runs random scenarios on two versions of the solutions, and
 * lists those in which the candidate is clearly worse.
 *
 * @module
 */
import { join } from "node:path";
import { runCommand } from "@glomers/cli";
import { list, number } from "@glomers/flags";
import { Arguments, type Command, usage } from "@glomers/flags/command";
import { extractReleased, LAST_RELEASE } from "@glomers/solutions/releases";
import { indent, inform } from "@glomers/terminal";
import { root } from "../mutants/planting.ts";
import { versionFlags } from "../version_flags.ts";
import { loadBuild } from "./build.ts";
import { findRegressions, isCollapse, type Trials } from "./regressions.ts";
import { drawScenario, formatScenario, type Scenario } from "./scenario.ts";
import { type Metrics, runTrial } from "./trial.ts";

/** The share of scenarios that may be worse, because every design has a price. */
const TOLERATED = 0.04;

const commandFlags = {
  "scenarios": number("count", {
    value: "N",
    help: "number of scenarios",
    default: 100,
  }),
  ...versionFlags("the last release"),
};

export const syntax: Command = {
  name: "deno task judge",
  synopsis:
    "[--scenarios N] [--seed TEXT] [--against COMMIT,...] [SCENARIO ...]",
  description:
    "Lists the random scenarios in which the solutions are clearly worse than in another version. " +
    `It fails if they collapse in one, or are worse in more than ${
      100 * TOLERATED
    }%. ` +
    "For a scenario that is named, such as 0/17, it also prints the results of each trial.",
  flags: commandFlags,
  takesPositionals: true,
};

interface Version {
  readonly name: string;
  readonly folder: string;
}

/** Extracts a commit, or returns the working tree if there is none. */
function install(commit: string | undefined, scratch: string): Version {
  if (commit === undefined) return { name: "tree", folder: root };
  const folder = join(Deno.makeTempDirSync({ dir: scratch }), "sources");
  extractReleased(commit, folder);
  return { name: commit, folder };
}

/** Returns a version's trials, each of which runs only once. */
function trialsOf(
  { name, folder }: Version,
  scenario: Scenario,
  printsResults: boolean,
): Trials {
  const results: Promise<Metrics>[] = [];
  async function run(number: number): Promise<Metrics> {
    const build = await loadBuild(folder, scenario.solution);
    const metrics = await runTrial(build, scenario, number);
    const figures = Object.entries(metrics)
      .map(([metric, value]) => `${metric} ${Math.round(value)}`);
    if (printsResults) inform(indent(`${name}: ${figures.join(", ")}`));
    return metrics;
  }
  return (number) => results[number] ??= run(number);
}

async function main(signal: AbortSignal): Promise<number> {
  const given = new Arguments(Deno.args, syntax);
  const { scenarios, seed = "0", candidate, against = LAST_RELEASE } = given
    .values(commandFlags);
  const areNamed = given.words.length > 0;
  const names = areNamed
    ? given.words
    : Array.from({ length: scenarios }, (_, i) => `${seed}/${i + 1}`);

  await using cleanup = new AsyncDisposableStack();
  const scratch = Deno.makeTempDirSync({ prefix: "glomers-judge-" });
  cleanup.defer(() => Deno.remove(scratch, { recursive: true }));
  const judged = install(candidate, scratch);
  const baselines = list(against).map((commit) => ({
    ...install(commit, scratch),
    worse: 0,
    collapses: 0,
  }));

  for (const scenario of names.map(drawScenario)) {
    const heading = `${scenario.name}: ${formatScenario(scenario)}`;
    if (areNamed) inform(heading);
    const ours = trialsOf(judged, scenario, areNamed);
    const lines: string[] = [];
    for (const baseline of baselines) {
      const theirs = trialsOf(baseline, scenario, areNamed);
      const found = await findRegressions(scenario, ours, theirs);
      if (found.length === 0) continue;
      const hasCollapsed = found.some((one) => isCollapse(scenario, one));
      baseline.worse++;
      if (hasCollapsed) baseline.collapses++;
      const figures = found.map(({ metric, candidate, baseline }) =>
        `${metric} ${Math.round(candidate)} against ${Math.round(baseline)}`
      );
      const verdict = hasCollapsed ? "a collapse beside" : "worse than";
      lines.push(`${verdict} ${baseline.name}: ${figures.join(", ")}`);
    }
    if (lines.length > 0 && !areNamed) inform(heading);
    for (const line of lines) inform(indent(line));
    // Virtual time never yields to the event loop, which delivers signals.
    await new Promise((resolve) => setTimeout(resolve));
    signal.throwIfAborted();
  }

  for (const { name, worse, collapses } of baselines) {
    inform(
      `${judged.name} is worse than ${name} in ${worse} of ${names.length} ` +
        `scenarios, and collapses in ${collapses}.`,
    );
  }
  const hasFailed = baselines.some(({ worse, collapses }) =>
    collapses > 0 || worse > TOLERATED * names.length
  );
  return hasFailed ? 1 : 0;
}

if (import.meta.main) await runCommand(syntax.name, () => usage(syntax), main);
