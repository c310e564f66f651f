/**
 * Implements `check --dry-run`, which shows how history files are parsed
 * without checking them.
 *
 * @module
 */
import { dryRunOf, formatDryRun } from "@glomers/checkers/pipeline";
import { stringifyJson } from "@glomers/common";
import { inform, print } from "@glomers/terminal";
import { findModel } from "./choose_model.ts";
import { type CheckCommandOptions } from "./options.ts";
import { historiesOf, readSource } from "./source.ts";

/**
 * Prints how each history file is parsed.
 *
 * @returns the exit code, which is always 0
 * @throws {RunError} if a file cannot be read
 */
export async function dryRun(options: CheckCommandOptions): Promise<number> {
  for (const paths of historiesOf(options)) {
    const [source, contents] = await readSource(paths, options);
    const notes: string[] = [];
    const checker = options.checker ?? await findModel(source, contents, notes);
    const report = source.explaining(() =>
      dryRunOf(source.name, contents, checker, notes)
    );
    if (options.json) print("stdout", stringifyJson(report));
    else inform(formatDryRun(report));
  }
  return 0;
}
