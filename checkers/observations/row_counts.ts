/**
 * Decides whether SQL statements wrote anything when their counts of rows are
 * missing, or may count the rows that were returned.
 *
 * @module
 */
import { canonicalJson, countLeading } from "@glomers/common";
import { type Assumptions } from "../normalize/assumptions.ts";
import { statedMeaning } from "../normalize/database_meanings.ts";
import { type Mapping } from "../normalize/mapping.ts";
import { completionOf, invocationOf } from "../normalize/records/recording.ts";
import { isAbort } from "../normalize/records/sessions.ts";
import {
  isSuccessfulAccess,
  type Statement,
} from "../normalize/records/sql_words.ts";
import { isNothing, looseText } from "../normalize/values.ts";
import { countIn, type Report } from "./reports.ts";

const CREATES = /^(insert|upsert|replace|merge)$/i;
const DELETES = /^(d|del|delete|remove)$/i;
/** The names of counts that cannot mean the rows that a statement returned. */
const COUNTS_WRITES = /affected|change|updated|matched/i;

/** A log of statements, whose reports are revised in place. */
interface StatementLog {
  readonly transactions: readonly (readonly Statement[])[];
  readonly reports: Map<Statement, Report>;
  /** The time of each event, by its ID. */
  readonly times: Float64Array;
  readonly mapping: Mapping;
  readonly log: Assumptions;
}

/** A statement, with the interval and the outcome of its transaction. */
interface Access {
  readonly row: Statement;
  readonly transaction: readonly Statement[];
  readonly start: number;
  readonly end: number;
  readonly outcome: "ok" | "fail" | "info";
}

export function settleRowCounts(statements: StatementLog): void {
  settleZeroCounts(statements);
  settleUncountedUpdates(statements);
}

/** Returns a test of whether any statement saw the value of a write. */
function seenWrites(
  { transactions, reports }: StatementLog,
): (write: Statement) => boolean {
  const versionOf = ({ request }: Statement, value: unknown): string =>
    canonicalJson([request.key ?? null, value ?? null]);
  const seen = new Set<string>();
  for (const row of transactions.flat().filter(isSuccessfulAccess)) {
    const previous = reports.get(row)?.cells.previous;
    if (previous) seen.add(versionOf(row, previous.value));
    if (row.kind === "read") {
      seen.add(versionOf(row, row.value));
    }
  }
  return (write) => seen.has(versionOf(write, write.value));
}

/** Handles a column such as `rows` that is 0 in every write. */
function settleZeroCounts(statements: StatementLog): void {
  const { reports, log } = statements;
  const [first] = reports.values();
  const count = first?.cells.rows;
  if (!count || count.isMapped || COUNTS_WRITES.test(count.field)) return;
  if (
    reports.values().some(({ cells }) => looseText(cells.rows?.value) !== "0")
  ) {
    return;
  }

  const { field } = count;
  const [changed, returned] = [`rows=${field}`, `ignore=${field}`];
  const text =
    `"${field}" is 0 in every write, and is read as the number of rows`;
  const inserts = [...reports.keys()].filter(({ f }) => CREATES.test(f));
  if (inserts.length === 0) {
    log.alternative(
      `${text} changed. It may instead count the rows returned.`,
      returned,
      changed,
    );
    return;
  }
  log.applyWithWarning("observations", `${text} returned.`);
  if (!inserts.some(seenWrites(statements))) {
    log.alternative(
      `${text} returned. It may instead count the rows changed.`,
      changed,
      returned,
    );
  }
  for (const [row, report] of reports) {
    const cells = { ...report.cells, rows: { ...count, value: null } };
    reports.set(row, { ...report, cells, isRefused: false });
  }
}

/** Handles the UPDATEs that may have succeeded without finding a row. */
function settleUncountedUpdates(statements: StatementLog): void {
  const { reports, mapping, log } = statements;
  const stated = statedMeaning(mapping, "update", "uncounted", ["ok", "info"]);
  // A workload that neither creates nor deletes rows runs on existing ones.
  const hasFixedRows = !reports.keys().some(changesExistence);
  if (stated === "ok" || stated === undefined && hasFixedRows) return;
  for (const [row, report] of doubtfulUpdates(statements)) {
    if (stated === undefined && mapping.database !== undefined) {
      log.observe(
        "Some UPDATEs have no count of rows and may have found no row, so their writes are not checked.",
      );
    } else if (stated === undefined) {
      return log.ambiguous(
        `An UPDATE without a count of rows, as on line ${row.line}, is read ` +
          "as writing its value. It may instead have found no row.",
        "update.uncounted=info",
        "update.uncounted=ok",
        { isAboutDatabase: true },
      );
    }
    reports.set(row, { ...report, isRefused: true });
  }
}

function changesExistence({ f }: Statement): boolean {
  return CREATES.test(f) || DELETES.test(f);
}

/** Yields each uncounted UPDATE whose value was never seen and whose row may have been missing. */
function* doubtfulUpdates(
  statements: StatementLog,
): Generator<[Statement, Report]> {
  const { reports } = statements;
  const isUncounted = ({ f, cells }: Report): boolean =>
    /^update$/i.test(f) && countIn(cells.rows) === undefined;
  if (!reports.values().some(isUncounted)) return;
  const isSeen = seenWrites(statements);
  const provesRow = ({ row, outcome }: Access): boolean =>
    outcome === "ok" && !DELETES.test(row.f) &&
    (row.kind === "read"
      ? !isNothing(row.value)
      : CREATES.test(row.f) || isSeen(row));

  const byKey = Map.groupBy(
    accessesOf(statements),
    ({ row }) => canonicalJson(row.request.key),
  );
  for (const accesses of byKey.values()) {
    const proofs = accesses.filter(provesRow);
    const changes = accesses.filter(({ row }) => changesExistence(row));
    if (proofs.length > 0 && changes.length === 0) continue;
    const deletes = changes.filter(({ row }) => DELETES.test(row.f));
    const findsRow = rowFinder(proofs, deletes);
    for (const access of accesses) {
      const { row } = access;
      const report = reports.get(row);
      if (!report || !isUncounted(report) || isSeen(row)) continue;
      if (!findsRow(access)) yield [row, report];
    }
  }
}

/** Returns a test of whether a row existed before an UPDATE, with no DELETE in between. */
function rowFinder(
  proofs: readonly Access[],
  deletes: readonly Access[],
): (update: Access) => boolean {
  const proofsIn = Map.groupBy(proofs, ({ transaction }) => transaction);
  const deleters = new Set(deletes.map(({ transaction }) => transaction));
  const effective = deletes.filter(({ outcome }) => outcome !== "fail");
  const lastDeleteEnd = latestTimes(effective, "start", "end");
  const lastProofStart = latestTimes(proofs, "end", "start");
  return ({ row, transaction, start, end }) => {
    if (deleters.has(transaction)) return false;
    const ownProof = proofsIn.get(transaction)?.[0];
    const followsOwnProof = ownProof !== undefined &&
      transaction.indexOf(ownProof.row) < transaction.indexOf(row);
    const provenAt = followsOwnProof
      ? start
      : lastProofStart((proof) => proof.end < start);
    return provenAt > lastDeleteEnd((deletion) => deletion.start <= end);
  };
}

/**
 * Returns a binary search for the latest `time` among the early accesses, which
 * must be a prefix of the accesses when they are sorted by `order`.
 */
function latestTimes(
  accesses: readonly Access[],
  order: "start" | "end",
  time: "start" | "end",
): (isEarly: (access: Access) => boolean) => number {
  const sorted = accesses.toSorted((a, b) => a[order] - b[order]);
  const latest = [-Infinity];
  for (const [i, access] of sorted.entries()) {
    latest.push(Math.max(latest[i], access[time]));
  }
  return (isEarly) =>
    latest[countLeading(sorted.length, (i) => isEarly(sorted[i]))];
}

function accessesOf({ transactions, times }: StatementLog): Access[] {
  return transactions.flatMap((transaction) => {
    const last = transaction[transaction.length - 1];
    const start = times[invocationOf(transaction[0].position)];
    const end = last.outcome === "info"
      ? Infinity
      : times[completionOf(last.position)];
    const outcome = outcomeOf(transaction);
    return transaction
      .filter((row) => row.outcome !== "fail" && !isNothing(row.request.key))
      .map((row) => ({ row, transaction, start, end, outcome }));
  });
}

/** Returns `info` unless all of the statements plainly took effect, or none did. */
function outcomeOf(rows: readonly Statement[]): Access["outcome"] {
  const last = rows[rows.length - 1];
  if (last.kind === "rollback" || isAbort(last)) return "fail";
  const isComplete = last.kind === "commit" || rows[0].kind !== "begin";
  const isIntact = rows.every(({ outcome, kind }) =>
    outcome === "ok" && kind !== "undo"
  );
  return isComplete && isIntact ? "ok" : "info";
}
