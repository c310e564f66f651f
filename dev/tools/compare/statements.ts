/**
 * Writes generated read-write transactions as a log of SQL statements.
 *
 * @module
 */
import {
  type Fields,
  type Generated,
  type MicroOperation,
  type Operation,
} from "@glomers/test-support/histories";

/** The rows of a table, by key. */
type Table = Map<number, unknown>;

const MICROSECONDS_PER_TICK = 1000;
/** The duration of a statement, in microseconds. */
const DURATION = 10;
/** The number of writes of which one becomes a DELETE. */
const WRITES_PER_DELETE = 4;

const ENDINGS: Record<Operation["outcome"], Fields> = {
  ok: { op: "COMMIT" },
  info: { op: "COMMIT", status: "timeout" },
  fail: { op: "ROLLBACK" },
  refused: { op: "ROLLBACK" },
};

/**
 * Returns one record per statement. The transactions overlap, but each runs its
 * reads and writes at the instant at which it takes effect.
 */
export function statementsOf(
  { operations, planted }: Generated,
  hasDeletes: boolean,
  extrasOf: (operation: Operation) => Fields,
): Fields[] {
  // A DELETE of these keys could explain the violation.
  const plantedKeys = new Set(planted.flatMap(stepsOf).map(([, key]) => key));

  function execute(
    [f, key, value]: MicroOperation,
    table: Table,
    isPlanted: boolean,
  ): Fields {
    if (f === "r") {
      return {
        op: "SELECT",
        key,
        value: isPlanted ? value : table.get(key) ?? null,
      };
    }
    const mayDelete = hasDeletes && !plantedKeys.has(key);
    if (mayDelete && Number(value) % WRITES_PER_DELETE === 0) {
      return { op: "DELETE", key, rows_affected: Number(table.delete(key)) };
    }
    const op = table.has(key) ? "UPDATE" : "INSERT";
    table.set(key, value);
    return { op, key, value, rows_affected: 1 };
  }

  let committed: Table = new Map();
  const serial = operations.toSorted((a, b) => a.decidedAt! - b.decidedAt!);
  return serial.flatMap((transaction) => {
    const { process, start, decidedAt, end, outcome } = transaction;
    const [begun, decided, ended] = [start, decidedAt!, end].map((tick) =>
      tick * MICROSECONDS_PER_TICK
    );
    const record = (fields: Fields, from: number, to = from + DURATION) => ({
      session: process,
      txn_id: start,
      status: "ok",
      ...fields,
      start_us: from,
      end_us: to,
      ...extrasOf(transaction),
    });
    const startOfStep = (position: number): number =>
      decided + 2 * DURATION * position;
    const table = new Map(committed);
    const isPlanted = planted.includes(transaction);
    const steps = stepsOf(transaction).map((step, position) =>
      record(execute(step, table, isPlanted), startOfStep(position))
    );
    if (transaction.tookEffect) committed = table;
    return [
      record({ op: "BEGIN" }, begun),
      ...steps,
      record(ENDINGS[outcome], startOfStep(steps.length), ended),
    ];
  }).sort((a, b) => a.end_us - b.end_us);
}

const stepsOf = ({ argument, result }: Operation): MicroOperation[] =>
  (result ?? argument) as MicroOperation[];
