/**
 * Formats a sweep for a spreadsheet.
 *
 * @module
 */
// @ts-types="../../../../checkers/reading/formats/csv/papaparse.d.ts"
import Papa from "papaparse";
import { FIGURES, type Sweep, type SweepRow } from "@glomers/search/sweep";

/** Matches text that a spreadsheet would evaluate, but no negative number. */
const FORMULA = /^(?!-[\d.]+$)(\s*[=+\-@]|[\t\r])/;

type Field = readonly [heading: string, read: (row: SweepRow) => unknown];

/** Returns a row per cell. Only the columns of the axes depend on the sweep. */
export function formatCsv({ axes, rows, seeds }: Sweep): string {
  const fields: Field[] = [
    ["program", ({ program }) => program],
    ...axes.map(({ name }): Field => [name, ({ setting }) => setting[name]]),
    ["seeds", () => seeds],
    ["valid", ({ verdicts }) => verdicts.valid],
    ["invalid", ({ verdicts }) => verdicts.invalid],
    ["unknown", ({ verdicts }) => verdicts.unknown],
    ["meets_limits", ({ meetsLimits }) => meetsLimits],
    ...FIGURES.map((
      { key },
    ): Field => [key, (row) => row.figures[key]?.median]),
    ...FIGURES.flatMap(({ key }): Field[] => [
      [`${key}_low`, (row) => row.figures[key]?.min],
      [`${key}_high`, (row) => row.figures[key]?.max],
    ]),
    [
      "problems",
      ({ problems }) =>
        problems.map(({ text }) => text).join("; ").replaceAll(/\s+/g, " "),
    ],
    ["replay", ({ replay }) => replay],
  ];
  const table = [
    fields.map(([heading]) => heading),
    ...rows.map((row) => fields.map(([, read]) => read(row))),
  ];
  return `${Papa.unparse(table, { escapeFormulae: FORMULA, newline: "\n" })}\n`;
}
