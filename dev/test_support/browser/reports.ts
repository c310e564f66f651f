/**
 * Stores simulated runs and their reports for browser tests.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";
import { parseRun } from "@glomers/cluster/options";
import { writeReport } from "@glomers/viewer/html";
import { type TestResult } from "@glomers/cluster";
import { replay } from "@glomers/store/run";

/** A run that is stored in a temporary folder. */
export interface StoredTestRun extends Disposable {
  readonly folder: string;
  readonly result: TestResult;
  /** Writes the report and returns its path. */
  report(): Promise<string>;
}

/** Simulates a program and stores the run until the result is disposed. */
export async function simulateAndStore(
  program: Program,
  flags: string,
): Promise<StoredTestRun> {
  const folder = Deno.makeTempDirSync();
  const options = parseRun([
    "--program",
    "-",
    "--seed",
    "report",
    ...flags.split(" "),
  ]);
  return {
    folder,
    result: await replay(options, program, folder, () => {}),
    report: () => writeReport(folder, { command: "repeat it so" }),
    [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }),
  };
}
