/**
 * Orders the INSERT of a row before its UPDATEs. If both were plain writes, a
 * checker could hide an anomaly by ordering an UPDATE before the row existed.
 *
 * The INSERT therefore also writes a marker for its row, and an UPDATE of a row
 * that its transaction has not accessed yet also reads that marker.
 *
 * @module
 */
import { canonicalJson } from "@glomers/common";
import { type Assumptions } from "../assumptions.ts";
import { type Parts } from "./parts.ts";
import { type Transaction } from "./sql_transaction.ts";
import { type Statement } from "./sql_words.ts";

const NOTE = "An UPDATE must follow the INSERT of its row, which is shown as " +
  'a read of "exists" from a key such as "row 1".';

type Step = readonly [f: unknown, key: unknown, value?: unknown];

/** A step, with the first statement of its transaction. */
interface Access {
  readonly first: Statement;
  readonly transaction: Transaction;
  readonly f: string;
  readonly key: unknown;
}

/**
 * Adds the markers to committed transactions.
 *
 * @param transactions the transactions by their first statements
 * @param all the statements in the order of the log
 */
export function orderInsertsFirst(
  transactions: Map<Statement, Transaction>,
  all: readonly Statement[],
  log: Assumptions,
): void {
  if (!all.some(({ f }) => /^insert$/i.test(f))) return;
  const order: number[] = [];
  for (const [i, { position }] of all.entries()) order[position] = i;
  const byKey = Map.groupBy(
    accessesIn(transactions),
    ({ key }) => canonicalJson(key),
  );
  const markers = new Map<Statement, Step[]>();
  for (const accesses of byKey.values()) {
    // After a DELETE or an UPSERT, another statement may have created the row.
    const [insert, ...others] = accesses.filter(({ f }) =>
      f !== "r" && f !== "update"
    );
    if (insert?.f !== "insert" || others.length > 0) continue;
    const marker = `row ${insert.key}`;
    if (!insert.transaction.isCommitted || byKey.has(canonicalJson(marker))) {
      continue;
    }
    // An UPDATE that overlaps the INSERT may have changed no row.
    const updates = accesses.filter(({ first, transaction, f }, i) =>
      f === "update" && first !== accesses[i - 1]?.first &&
      transaction.isCommitted &&
      order[first.position] > order[insert.transaction.position]
    );
    if (updates.length === 0) continue;
    markers.getOrInsert(insert.first, []).push(["w", marker, "exists"]);
    for (const { first } of updates) {
      markers.getOrInsert(first, []).push(["r", marker, "exists"]);
      log.apply("pairing", NOTE, first.line);
    }
  }
  for (const [first, transaction] of transactions) {
    const steps = markers.get(first);
    if (steps !== undefined) {
      transactions.set(first, withSteps(transaction, steps));
    }
  }
}

const stepsOf = ({ value }: Parts): readonly Step[] => value as Step[];

function* accessesIn(
  transactions: ReadonlyMap<Statement, Transaction>,
): Generator<Access> {
  for (const [first, transaction] of transactions) {
    if (transaction.response?.type === "fail") continue;
    for (const step of stepsOf(transaction.request)) {
      if (!Array.isArray(step)) continue;
      yield { first, transaction, f: `${step[0]}`.toLowerCase(), key: step[1] };
    }
  }
}

function withSteps(
  transaction: Transaction,
  steps: readonly Step[],
): Transaction {
  const extended = (parts: Parts): Parts => ({
    ...parts,
    value: [...stepsOf(parts), ...steps],
  });
  const { request, response } = transaction;
  const closing = response && extended(response);
  return {
    ...transaction,
    request: closing && request === response ? closing : extended(request),
    response: closing,
  };
}
