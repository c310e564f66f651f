/** Simulates a run and returns its report document. */
import { type Program } from "../../../lib/maelstrom.ts";
import { type RunDocument } from "../../../workbench/analysis/run/document.ts";
import { parseTestOptions } from "../../../workbench/cli/commands/test.ts";
import { type RunOptions } from "../../../workbench/cluster/run_options.ts";
import { LiveDocument } from "../../../workbench/store/live_document.ts";
import { simulate } from "../../../workbench/cluster/run/run.ts";
import { type TestResult } from "../../../workbench/cluster/run/test_result.ts";

/**
 * Runs a program in the simulator. `flags` are those of the `test` command,
 * without `--bin`.
 */
export async function simulated(
  program: Program,
  flags: string,
  more: Partial<RunOptions> = {},
): Promise<{ readonly run: RunDocument; readonly result: TestResult }> {
  const options = {
    ...parseTestOptions(["--bin", "-", ...flags.split(" ")]),
    ...more,
  };
  const document = new LiveDocument();
  const { onMessage, onLogRecord } = document;
  const result = await simulate(options, program, { onMessage, onLogRecord });
  return { run: document.finish(options, result), result };
}
