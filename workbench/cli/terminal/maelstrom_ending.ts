/**
 * Ends the output as Maelstrom does, for the scripts that search it.
 *
 * @module
 */
import { type Validity } from "@glomers/checkers/history";
import { type TestResult } from "@glomers/cluster";
import { calledAs } from "@glomers/flags/command";
import { formatMaelstromEnding } from "@glomers/store";
import { inform } from "@glomers/terminal";

/** Prints the results and the closing line, under the name `maelstrom` only. */
export function printMaelstromEnding(
  valid: Validity,
  result: TestResult | undefined,
): void {
  // The name is shell text, so a path with spaces ends with a quote.
  if (!/(^|\/)maelstrom'?$/.test(calledAs(""))) return;
  inform(`\n${formatMaelstromEnding(valid, result)}`);
}
