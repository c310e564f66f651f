/**
 * A brute-force check of SQL transactions. It executes their statements in every
 * order, from every possible set of initial rows.
 *
 * @module
 */
import { Random } from "@glomers/common/random";
import {
  runTable,
  TABLE_LEVELS,
  type TableStatement,
  type TableTransaction,
} from "./table_database.ts";

interface Row {
  readonly exists: boolean;
  readonly value: number | null;
}

type Table = readonly Row[];
type Log = readonly TableTransaction[];

const MODELS = [
  "serializable",
  "serializable",
  "strong-session-serializable",
  "strict-serializable",
  "snapshot-isolation",
  "snapshot-isolation",
  "strong-snapshot-isolation",
  "read-committed",
] as const;

/** A small log, a question about it, and the answer. */
export interface TableCase {
  readonly log: Log;
  /** The level at which the log was recorded. */
  readonly level: string;
  readonly model: typeof MODELS[number];
  readonly startsEmpty: boolean;
  readonly isValid: boolean;
}

export function tableCase(seed: string): TableCase {
  const random = new Random(`${seed}/case`);
  const level = random.pick(["read-committed", ...TABLE_LEVELS] as const);
  const keys = 1 + random.integer(3);
  const log = runTable({
    seed,
    level,
    keys,
    transactions: 3 + random.integer(6),
    sessions: 2 + random.integer(3),
    filled: random.pick([0, 0.5]),
    timeouts: random.pick([0, 0.2]),
  });
  const model = random.pick(MODELS);
  const startsEmpty = random.chance(0.5);
  const possible = log.filter(({ outcome }) => outcome !== "fail");
  const starts = Array.from(
    { length: startsEmpty ? 1 : 2 ** keys },
    (_, bits): Table =>
      Array.from({ length: keys }, (_, key) => ({
        exists: (bits >> key) % 2 === 1 && !wasMissing(possible, key),
        value: null,
      })),
  );
  const isValid = starts.some((start) => keepsPrimaryKey(possible, start)) &&
    starts.some((start) =>
      model === "read-committed"
        ? isReadCommitted(possible, start)
        : hasOrder(possible, start, model)
    );
  return { log, level, model, startsEmpty, isValid };
}

/** Checks whether a committed write missed a row before any DELETE of it began. */
function wasMissing(log: Log, key: number): boolean {
  const has = (
    { statements }: TableTransaction,
    test: (statement: TableStatement) => boolean,
  ): boolean =>
    statements.some((statement) => statement.key === key && test(statement));
  const deleters = log.filter((txn) =>
    has(txn, ({ op, rows }) => op === "DELETE" && rows === 1)
  );
  return log.some((txn) =>
    txn.outcome === "ok" && deleters.every(({ begin }) => txn.end < begin) &&
    has(
      txn,
      (statement) =>
        statement.op !== "SELECT" &&
        !fits(statement, { exists: true, value: 0 }),
    )
  );
}

/** Checks whether a statement would have had its result. */
function fits({ op, value, rows }: TableStatement, row: Row): boolean {
  if (op === "SELECT") return value === row.value;
  if (op === "UPSERT") return true;
  const foundRow = (op === "INSERT") === (rows === 0);
  return foundRow ? row.exists : !row.exists && row.value === null;
}

/** The results of an indeterminate transaction are not checked, so its UPDATE may lack a row. */
function apply(table: Table, { op, key, value, rows }: TableStatement): Table {
  const exists = op === "UPDATE" ? table[key].exists : op !== "DELETE";
  return rows === 1 ? table.with(key, { exists, value }) : table;
}

/** Checks whether each statement saw the start, a committed write or an own one. */
function seesCommitted(
  { outcome, statements }: TableTransaction,
  committed: Log,
  start: Table,
): boolean {
  const seen = committed.map((txn) => txn.statements.reduce(apply, start));
  return outcome === "info" || statements.every((statement, i) => {
    seen.push(statements.slice(0, i).reduce(apply, start));
    return seen.some((table) => fits(statement, table[statement.key]));
  });
}

/** Checks that no row was created, or removed, more often than the reverse allows. */
function keepsPrimaryKey(log: Log, start: Table): boolean {
  return start.every(({ exists }, key) => {
    let [fewest, most] = [Number(exists), Number(exists)];
    for (const { outcome, statements } of log) {
      const verbs = statements.filter((s) => s.key === key && s.rows === 1)
        .map(({ op }) => op);
      if (verbs.length === 0) continue;
      const after = Number(verbs.at(-1) !== "DELETE");
      const before = verbs[0] === "UPSERT" || outcome === "info"
        ? [0, 1]
        : [Number(verbs[0] !== "INSERT")];
      const changes = before.map((rows) => after - rows);
      if (outcome === "info") changes.push(0);
      fewest += Math.min(...changes);
      most += Math.max(...changes);
    }
    return fewest <= 1 && most >= 0;
  });
}

function isReadCommitted(log: Log, start: Table): boolean {
  const committed: TableTransaction[] = [];
  const canRun = (txn: TableTransaction): boolean =>
    seesCommitted(txn, committed, start);
  const waiting = new Set(log);
  for (let txn = log.find(canRun); txn; txn = waiting.values().find(canRun)) {
    waiting.delete(txn);
    committed.push(txn);
  }
  return waiting.size === 0;
}

function hasOrder(log: Log, start: Table, model: string): boolean {
  const isSnapshot = model.endsWith("isolation");
  const precedes = (a: TableTransaction, b: TableTransaction): boolean =>
    /^(strong|strict)/.test(model) && a.outcome === "ok" && a.end < b.begin &&
    (!model.includes("session") || a.session === b.session);
  const conflicts = (a: TableTransaction, b: TableTransaction): boolean =>
    !isSnapshot ||
    a.statements.some((x) =>
      b.statements.some((y) => x.key === y.key && x.rows === 1 && y.rows === 1)
    );
  const sees = (
    { outcome, statements }: TableTransaction,
    table: Table,
  ): boolean =>
    outcome === "info" || statements.every((statement, i) =>
      // A write that changes nothing can see past its snapshot.
      isSnapshot && statement.rows === 0 ||
      fits(
        statement,
        statements.slice(0, i).reduce(apply, table)[statement.key],
      )
    );

  const visited = new Set<string>();
  function search(
    phases: readonly ("waiting" | "running" | "done")[],
    table: Table,
  ): boolean {
    if (
      log.every(({ outcome }, i) => outcome === "info" || phases[i] === "done")
    ) return true;
    const state = JSON.stringify([phases, table]);
    if (visited.has(state)) return false;
    visited.add(state);
    return log.some((txn, i) => {
      if (phases[i] === "done") return false;
      if (phases[i] === "running") {
        const committed = log.filter((_, j) => phases[j] === "done");
        return seesCommitted(txn, committed, start) &&
          search(phases.with(i, "done"), txn.statements.reduce(apply, table));
      }
      const isBlocked = log.some((other, j) =>
        phases[j] !== "done" && precedes(other, txn) ||
        phases[j] === "running" && conflicts(other, txn)
      );
      return !isBlocked && sees(txn, table) &&
        search(phases.with(i, "running"), table);
    });
  }
  return search(log.map(() => "waiting"), start);
}
