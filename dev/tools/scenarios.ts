/**
 * `deno task dev scenarios` runs the solutions under many latencies, cluster sizes
 * and faults. It writes docs/data/scenarios.md and its charts.
 *
 * @module
 */
import { runCommand } from "@glomers/cli";
import { number } from "@glomers/flags";
import { Arguments, type Command, usage } from "@glomers/flags/command";
import { jobsFlags } from "@glomers/search/pool";
import { type Sweep } from "@glomers/search/sweep";
import { divert } from "@glomers/terminal";
import {
  BASELINE,
  pageOf,
  type Scenario,
  SCENARIOS,
} from "./scenarios/page.ts";
import { solutions } from "./scenarios/solutions.ts";
import { named, type Subject } from "./subjects.ts";
import { type SweepSettings, sweepWith } from "./sweeps.ts";
import { onlyFlag, seedPrefixFlag } from "./table_flags.ts";
import { writePage } from "./write_page.ts";

const commandFlags = {
  "seeds": number("count", {
    value: "N",
    help: "runs per solution and setting",
    default: 6,
  }),
  "seed": seedPrefixFlag("scenarios"),
  "only": onlyFlag,
  ...jobsFlags,
};

/** The command line. */
export const syntax: Command = {
  name: "scenarios",
  synopsis: "[--seeds N] [--seed BASE] [--only NAME]",
  description:
    "Measures the solutions under a range of latencies, cluster sizes and faults.",
  flags: commandFlags,
};

/** Parses the arguments. Throws a `UsageError` if they are invalid. */
export function parseScenariosOptions(args: readonly string[]) {
  return new Arguments(args, syntax).values(commandFlags);
}

/** The solutions in the charts, which would be unreadable with all of them. */
const DRAWN = [
  "broadcast.ts --no-durable",
  "counter.ts, g-counter",
  "kafka.ts",
  "txn.ts",
  "lin_kv.ts",
  "list_append.ts",
];

/** Sweeps each solution under its own workload, and joins the results. */
async function sweepAll(
  subjects: readonly Subject[],
  scenario: Scenario,
  settings: SweepSettings,
): Promise<Sweep> {
  const sweeps: Sweep[] = [];
  for (const { flags, nodeArguments = [] } of subjects) {
    const words = [flags, BASELINE, scenario.flags, "--", ...nodeArguments];
    sweeps.push(await sweepWith(words.join(" "), settings));
  }
  const programs = subjects.map(({ name }) => name);
  const rows = sweeps.flatMap(({ rows }, i) =>
    rows.map((row) => ({ ...row, program: programs[i] }))
  );
  return { ...sweeps[0], programs, rows };
}

async function main(signal: AbortSignal): Promise<number> {
  const { only, ...options } = parseScenariosOptions(Deno.args);
  const chosen = named(only ?? "", solutions);
  divert("stderr");
  const sweeps = new Map<Scenario, Sweep>();
  for (const scenario of SCENARIOS) {
    sweeps.set(
      scenario,
      await sweepAll(chosen, scenario, { ...options, signal }),
    );
  }
  const page = pageOf(sweeps, options);
  if (only !== undefined) {
    console.log(page);
    return 0;
  }
  writePage("scenarios.md", page);
  console.log("written to docs/data/scenarios.md");
  const { photographSweep } = await import("./photograph_sweep.ts");
  for (const [{ name, figures }, sweep] of sweeps) {
    const rows = sweep.rows.filter(({ program }) => DRAWN.includes(program));
    await photographSweep({ ...sweep, rows }, figures, `scenarios/${name}`);
  }
  return 0;
}

if (import.meta.main) await runCommand(syntax.name, () => usage(syntax), main);
