/**
 * The `fuzz` command, which searches for a failing run without hand-picked
 * settings.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import {
  displayPath,
  idleOptionNotes,
  printsLogs,
  type SimulatedRun,
} from "@glomers/cluster/options";
import { isCompiled } from "@glomers/cluster/system";
import { SeedPool } from "@glomers/search/pool";
import { type CommandModule } from "@glomers/flags/command";
import { warn } from "@glomers/terminal";
import { ignoredFlagNotes } from "../../idle_flags.ts";
import { loadCustomWorkload } from "../../custom_workload.ts";
import { allWorkloadFlags, workloadHelp } from "../../run_command_flags.ts";
import { prepareOutput } from "../../terminal/output.ts";
import {
  checkFlags,
  chooseAvailableHost,
  hostFields,
} from "../simulate/choose_host.ts";
import { prepareProgram } from "../simulate/prepare_program.ts";
import { searchExhaustively } from "./exhaustive_search.ts";
import { fuzzSyntax, parseFuzzOptions } from "./options.ts";
import { searchRandomly } from "./random_search.ts";
import { type SearchContext } from "./search_context.ts";

export const command: CommandModule = {
  syntax: fuzzSyntax,
  moreFlags: allWorkloadFlags,
  moreHelp: workloadHelp,
  run: fuzzCommand,
};

/**
 * Runs the command and returns its exit code.
 *
 * @throws {UsageError}
 * @throws {RunError} if the program cannot be run at all
 */
async function fuzzCommand(
  args: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  await loadCustomWorkload(args);
  const given = parseFuzzOptions(args);
  prepareOutput(given);
  const host = await chooseAvailableHost(given.space.base);
  const base: SimulatedRun = {
    ...given.space.base,
    ...hostFields(given.space.base, host),
  };
  checkFlags(base, host);
  const { exhaustive } = given;
  if (exhaustive !== undefined && host !== "typescript") {
    throw new UsageError(
      `--exhaustive requires a TypeScript program, but ${
        displayPath(base.program)
      } ` +
        "runs as an executable or as WebAssembly. Omit --exhaustive to search at random.",
    );
  }
  const notes = [
    ...ignoredFlagNotes(fuzzSyntax, args),
    ...idleOptionNotes(base, {
      files: host === "wasi",
      python: base.host === "python",
      latency: !given.space.fixed.includes("latencyMs"),
      kills: exhaustive !== undefined && exhaustive.bounds.kills > 0,
    }),
  ];
  for (const note of notes) warn(note);
  using program = prepareProgram(given.space.base, host);
  // A measured time would make the search depend on the machine's speed.
  const startsSlowly = host === "process" && !isCompiled(base.program);
  const context: SearchContext = {
    options: { ...given, space: { ...given.space, base, startsSlowly } },
    args,
    signal,
    openPool: (overrides) =>
      new SeedPool({
        ...program.poolOptions,
        size: given.jobs,
        timeout: given.seedTimeout,
        showLogs: printsLogs(base),
        signal,
        ...overrides,
      }),
  };
  return exhaustive === undefined
    ? await searchRandomly(context)
    : await searchExhaustively(context, exhaustive);
}
