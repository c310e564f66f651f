/**
 * Writes an application's statements in the ways that recorders do.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { jsonLines } from "../histories/histories.ts";
import { type Logged } from "./applications.ts";

const CHOICES = {
  format: ["csv", "jsonl"],
  /** How a driver returns a number. */
  numbers: ["number", "number", "text", "Decimal"],
  /** The columns of the key, the written value, a difference and a condition's argument. */
  key: ["key", "key", "key", "id", "item", "sku"],
  value: ["value", "value", "value", "new_value", "qty", "owner_id"],
  difference: ["value", "delta", "change", "expression", undefined],
  condition: ["version", undefined],
  /** What marks the transactions. */
  grouping: ["both", "both", "BEGIN", "ID", "COMMIT"],
  hasTimes: [true, true, true, false],
  hasText: [false, false, true],
} as const;

export type Layout = {
  readonly [Name in keyof typeof CHOICES]: typeof CHOICES[Name][number];
};

export const anyLayout = (random: Random): Layout =>
  Object.fromEntries(
    Object.entries(CHOICES).map((
      [name, choices],
    ) => [name, random.pick<unknown>(choices)]),
  ) as Layout;

export function formatLog(log: readonly Logged[], layout: Layout): string {
  const hasBegins = layout.grouping === "both" || layout.grouping === "BEGIN";
  const hasIds = layout.grouping === "both" || layout.grouping === "ID";
  const records = log.flatMap((statement): Logged[] => {
    if (statement.op === "BEGIN" && !hasBegins) return [];
    // With autocommit off, even a single statement needs its COMMIT.
    if (layout.grouping !== "COMMIT" || statement.transaction) {
      return [statement];
    }
    const { session, transaction, reply } = statement;
    const op = "error" in reply ? "ROLLBACK" : "COMMIT";
    return [statement, { session, transaction, op, sql: op, reply: {} }];
  }).map((statement, i) => ({
    session: statement.session,
    ...hasIds && { txn_id: statement.transaction ?? null },
    ...cellsOf(statement, layout),
    ...layout.hasTimes && { start_ms: 10 * i, end_ms: 10 * i + 5 },
  }));
  if (layout.format === "jsonl") return jsonLines(records);
  const columns = [...new Set(records.flatMap(Object.keys))];
  const rows = records.map((record: Record<string, unknown>) =>
    columns.map((name) => record[name] ?? "")
  );
  const quote = (cell: unknown): string =>
    `${cell}`.includes(",") ? `"${cell}"` : `${cell}`;
  return [columns, ...rows].map((row) => row.map(quote).join()).join("\n");
}

function cellsOf(
  { op, sql, key, value, isRelative, expected, reply }: Logged,
  layout: Layout,
): Record<string, unknown> {
  const cells: Record<string, unknown> = { op, [layout.key]: key };
  const valueColumn = isRelative ? layout.difference : layout.value;
  if (valueColumn === "expression") cells.value = `n + ${value}`;
  else if (valueColumn) cells[valueColumn] = value;
  if (layout.condition) cells[layout.condition] = expected;
  if (layout.hasText) cells.sql = sql;
  if ("error" in reply) return { ...cells, error: reply.error };
  const rows = reply.rows && formatRows(reply.rows, layout);
  return { ...cells, rows, rowcount: key === undefined ? null : reply.count };
}

function formatRows(
  rows: readonly unknown[],
  { format, numbers }: Layout,
): unknown {
  if (format === "jsonl") {
    return rows.map((n) => ({ n: numbers === "number" ? Number(n) : `${n}` }));
  }
  const literal = (n: unknown): string =>
    ({ number: `${n}`, text: `'${n}'`, Decimal: `Decimal('${n}.00')` })[
      numbers
    ];
  return `[${rows.map((n) => `(${literal(n)},)`).join(", ")}]`;
}
