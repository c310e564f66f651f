/**
 * Implements `check --dry-run`, which shows how history files are parsed
 * without checking them.
 *
 * @module
 */
import { withFileLines } from "@glomers/checkers/files";
import { show } from "@glomers/checkers/encoding";
import {
  eventsOf,
  type Inspection,
  inspectionOf,
  normalizeFor,
} from "@glomers/checkers/pipeline";
import { stringifyJson } from "@glomers/checkers/util";
import { print, say } from "@glomers/terminal";
import { findModel, whyNoModel } from "./choose_model.ts";
import { type CheckOptions } from "./options.ts";
import { historiesOf, readSource } from "./source.ts";

const STYLES: Record<Inspection["style"], string> = {
  events: "one record per event",
  operations: "one record per operation",
  completions: "completions only",
};

/**
 * Prints how each history file is parsed.
 *
 * @returns the exit code, which is always 0
 * @throws {RunError} if a file cannot be read
 */
export async function dryRun(options: CheckOptions): Promise<number> {
  for (const paths of historiesOf(options)) {
    const source = await readSource(paths, options);
    const { recording } = source.contents;
    const notes: string[] = [];
    const checker = options.checker ?? await findModel(source, notes);
    if (checker === undefined) {
      notes.push(`No model was applied: ${whyNoModel(source)}`);
    }
    const normalized = source.explaining(
      () => checker ? normalizeFor(recording, checker) : eventsOf(recording),
    );
    const inspection = {
      history: source.name,
      model: checker?.name,
      ...inspectionOf(recording, normalized),
      notes: [...normalized.notes, ...notes].map((note) =>
        withFileLines(note, recording.file.parts)
      ),
    };
    if (options.json) print("stdout", stringifyJson(inspection));
    else say(describe(inspection));
  }
  return 0;
}

function describe(
  inspection: Inspection & { history: string; model: string | undefined },
): string {
  const { history, format, style, model, fields, counts, notes, sample } =
    inspection;
  const fieldRows = Object.entries(fields).map(([name, roles]) => [
    name,
    roles.join(" or ") || "not used",
  ]);
  const countRows = Object.entries(counts).map(([f, { ok, fail, info }]) =>
    [f, ok, fail, info].map(String)
  );
  const sampleRows = sample.map(({ invoke, complete }) => [
    `${invoke.process}`,
    invoke.f,
    show(invoke.value ?? null),
    complete?.type ?? "open",
    complete === undefined ? "" : show(complete.value ?? null),
  ]);
  return [
    `history  ${history}`,
    `format   ${format}, ${STYLES[style]}`,
    `model    ${model ?? "none"}`,
    "",
    ...table([["field", "read as"], ...fieldRows]),
    "",
    ...table([["function", "ok", "fail", "info"], ...countRows]),
    "",
    ...notes.length === 0
      ? ["No assumptions were needed to read the file."]
      : notes.map((note) => `Note: ${note}`),
    "",
    ...table([[
      "process",
      "function",
      "invoked with",
      "outcome",
      "completed with",
    ], ...sampleRows]),
  ].join("\n");
}

/** Formats rows as a table with aligned columns. */
function table(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0].map((_, column) =>
    rows.reduce((width, row) => Math.max(width, row[column].length), 0)
  );
  return rows.map((row) =>
    row.map((cell, column) => cell.padEnd(widths[column])).join("  ").trimEnd()
  );
}
