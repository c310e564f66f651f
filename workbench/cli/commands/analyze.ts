/**
 * The `analyze` command, which checks the latest run again.
 *
 * @module
 */
import { RunError } from "@glomers/common";
import {
  Arguments,
  calledAs,
  type Command,
  type CommandModule,
} from "@glomers/flags/command";
import { latestRun } from "@glomers/store";
import { exitCode } from "../exit_code.ts";
import { allWorkloadFlags, jepsenFlags } from "../run_command_flags.ts";
import { printMaelstromEnding } from "../terminal/maelstrom_ending.ts";
import { outputFlags, prepareOutput } from "../terminal/output.ts";
import { printChecked } from "./check/check.ts";
import { needsSupervisor } from "./check/memory.ts";
import { checkFlags, modelFlags, parseCheckOptions } from "./check/options.ts";
import { check } from "./check/pipeline.ts";
import { supervise } from "./check/supervisor.ts";
import { maelstromFlags } from "./test.ts";

/** The flags of `test`, which scripts for Maelstrom repeat for `analyze`. */
const testFlags = { ...jepsenFlags, ...allWorkloadFlags, ...maelstromFlags };

const syntax: Command = {
  name: "analyze",
  synopsis: "[FLAGS]",
  examples: ["", "--verbose"],
  description: "Checks the latest run again, without changing the store.",
  flags: outputFlags,
  hidden: { ...testFlags, ...modelFlags },
};

export const command: CommandModule = { syntax, run };

async function run(
  args: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  prepareOutput(new Arguments(args, syntax).values(outputFlags));
  const folder = latestRun();
  if (folder === undefined) {
    throw new RunError(
      `There is no finished run in store/. Run ${calledAs("test")} first.`,
    );
  }
  if (await needsSupervisor([[folder]])) {
    return await supervise(["analyze", ...args], [folder], signal);
  }
  const options = await parseCheckOptions(
    [folder, ...args],
    ["workload"],
    testFlags,
  );
  // Here, `--time-limit` is the length of the run, repeated from `test`.
  const timeLimit = checkFlags["time-limit"].default;
  const checked = await check([folder], { ...options, timeLimit });
  printChecked(checked, options, { folder });
  // These results are not written to the run's folder.
  const result = checked.again && { ...checked.again, storePath: "" };
  printMaelstromEnding(checked.verdict.valid, result);
  return exitCode(checked.verdict);
}
