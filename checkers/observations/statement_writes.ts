/**
 * Builds the reports of the writes in a log of SQL statements.
 *
 * @module
 */
import { type Mapping } from "../normalize/mapping.ts";
import { unusedOf } from "../normalize/records/parts.ts";
import { type Statement, valueOf } from "../normalize/records/sql_words.ts";
import { cellsIn, countIn, type Report } from "./reports.ts";
import { canonicalJson } from "@glomers/common";

/** PostgreSQL's reply to a write. */
const COMMAND_TAG = /^(UPDATE|DELETE|INSERT 0) \d+$/;

/** Returns the report of each successful write. */
export function statementReports(
  all: readonly Statement[],
  mapping: Mapping,
): Map<Statement, Report> {
  const writes = all.filter(({ kind, outcome }) =>
    kind === "write" && outcome === "ok"
  );
  const results = new Set(writes.map(({ response }) => response?.output ?? 0));
  const returnsCounts = results.size === 2 && results.has(1) &&
    writes.some(({ request, response }) =>
      response?.output === 1 &&
      (request.value ?? request.input ?? response.value) !== 1
    );
  const versionOf = (row: Statement): string =>
    canonicalJson([row.request.key ?? null, valueOf(row, row.response)]);
  let mentions: Map<string, Statement[]> | undefined;
  return new Map(writes.map((row) => {
    const { f, request, response, responseLine: line } = row;
    const output = response?.names?.output ?? "output";
    const fields = {
      ...unusedOf(request, response),
      [output]: response?.output,
    };
    const cells = cellsIn(fields, mapping);
    for (const [field, value] of Object.entries(fields)) {
      const isCount = typeof value === "string"
        ? COMMAND_TAG.test(value)
        : field === output && returnsCounts && (value === 0 || value === 1);
      if (
        isCount && field !== cells.previous?.field &&
        countIn(cells.rows) === undefined
      ) {
        cells.rows = { field, value, isMapped: false };
      }
    }
    const isRefused = countIn(cells.rows) === 0;
    const isNewValue = (): boolean =>
      Boolean(valueOf(row, response)) &&
      (mentions ??= Map.groupBy(all, versionOf)).get(versionOf(row))?.length ===
        1;
    return [row, { f, cells, line, isRefused, hasReply: true, isNewValue }];
  }));
}

/**
 * Returns the reports of one transaction, with their places among its steps.
 *
 * @param effective the statements whose steps the transaction has
 */
export function placeReports(
  rows: readonly Statement[],
  effective: ReadonlySet<Statement>,
  reports: ReadonlyMap<Statement, Report>,
  stepsOf: (row: Statement) => readonly unknown[],
): Report[] {
  // A refused write may have seen a write that a savepoint later undid.
  const lastUndo = rows.findLastIndex(({ kind }) => kind === "undo");
  const placed: Report[] = [];
  let step = 0;
  for (const [i, row] of rows.entries()) {
    const report = reports.get(row);
    const { key = null } = row.request;
    if (report?.isRefused && i > lastUndo && key !== null) {
      placed.push({ ...report, place: { key, step } });
    }
    if (!effective.has(row)) continue;
    const steps = stepsOf(row);
    if (report && steps.length === 1 && Array.isArray(steps[0])) {
      placed.push({ ...report, place: { key: steps[0][1], step } });
    }
    step += steps.length;
  }
  return placed;
}
