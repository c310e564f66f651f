/**
 * Writes one execution of the simulated table as several drivers would log it.
 *
 * @module
 */
import { type TableTransaction } from "./table_database.ts";

/** A statement, before a driver has given it a form. */
interface Executed {
  readonly session: number;
  readonly id: number;
  readonly op: string;
  readonly start: number;
  readonly end: number;
  readonly key?: number;
  readonly written?: number | null;
  /** The values of the rows that a SELECT returned. */
  readonly found?: readonly number[];
  readonly count?: number;
  readonly code?: string;
}

const CODES = { ok: undefined, fail: "40001", info: "08006" };

const usual = (
  { session, id, op, start, end, key, written }: Executed,
): object => ({
  session,
  txn_id: id,
  op,
  start_ms: start,
  end_ms: end,
  key,
  value: written,
});

const tagOf = ({ op, count, found }: Executed): string =>
  [op.replace(/INSERT|UPSERT/, "INSERT 0"), count ?? found?.length].join(" ")
    .trim();

const LAYOUTS: Readonly<Record<string, (row: Executed) => object>> = {
  "node-postgres": (row) => ({
    ...usual(row),
    rows: row.found?.map((value) => ({ id: row.key, balance: `${value}` })) ??
      [],
    rowCount: row.count ?? row.found?.length ?? null,
    error: row.code && { code: row.code, severity: "ERROR" },
  }),
  "mysql2": (row) => ({
    ...usual(row),
    result: row.found?.map((balance) => ({ balance })) ??
      { affectedRows: row.count ?? 0, insertId: 0 },
    error: row.code && { sqlState: row.code },
  }),
  "fetchall": (row) => ({
    ...usual(row),
    result: row.found?.map((value) => [value]),
    rowcount: row.count ?? -1,
    sqlstate: row.code,
  }),
  "fetchone of three columns": (row) => ({
    ...usual(row),
    row: row.found?.map((value) => ["owner", value, row.key]).at(0) ?? null,
    status: row.code ? "error" : tagOf(row),
    sqlstate: row.code,
  }),
  "data frame": (row) => ({
    ...usual(row),
    result: row.found && `[${row.found.map((value) => `(${value},)`)}]`,
    rowcount: row.count === undefined ? null : `${row.count}.0`,
    error: row.code,
  }),
  "own names with parameters": (
    { session, id, op, end, key, written, found, count, code },
  ) => ({
    event: "query",
    session,
    txn_id: id,
    op,
    key,
    score: written,
    time_ms: end,
    duration_ms: 1,
    values: key === undefined ? [] : written ? [written, key] : [key],
    results: found?.map((score) => ({ key, score })) ?? { affectedRows: count },
    error: code,
  }),
  "own names": (row) => ({
    conn: row.session,
    txn_id: row.id,
    stmt: row.op,
    t0: row.start,
    t1: row.end,
    acct: row.key,
    balance: row.written,
    fetched: row.found?.map((balance) => ({ balance })).at(0),
    n: row.count,
    db_error: row.code,
  }),
};

export const DRIVER_LAYOUTS: readonly string[] = Object.keys(LAYOUTS);

/** Returns JSON Lines. Every other transaction ends with a write that a savepoint undoes. */
export function driverLog(
  transactions: readonly TableTransaction[],
  layout: string,
): string {
  const statements = transactions.flatMap(
    ({ session, begin, end, outcome, statements }, number): Executed[] => {
      const at = (time: number, op: string, step = 0): Executed => ({
        session,
        id: begin,
        op,
        start: 10 * time + 2 * step,
        end: 10 * time + 2 * step + 1,
      });
      const undone = number % 2 === 0 ? [] : [
        at(end, "SAVEPOINT s", -3),
        { ...at(end, "UPSERT", -2), key: 0, written: -end, count: 1 },
        at(end, "ROLLBACK TO SAVEPOINT s", -1),
      ];
      return [
        at(begin, "BEGIN"),
        ...statements.map(({ time, op, key, value, rows }) => ({
          ...at(time, op),
          key,
          ...op === "SELECT"
            ? { found: value === null ? [] : [value] }
            : { written: value, count: rows },
        })),
        ...undone,
        { ...at(end, "COMMIT"), code: CODES[outcome] },
      ];
    },
  );
  return statements.map((row) =>
    `${JSON.stringify(LAYOUTS[layout](row)).replace(/"(\d\.0)"/, "$1")}\n`
  ).join("");
}
