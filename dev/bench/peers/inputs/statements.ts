/**
 * Generates the statement log of a strictly serializable SQL table.
 *
 * @module
 */
import { Random } from "@glomers/common/random";

type Verb = "SELECT" | "UPDATE" | "UPSERT" | "DELETE";
type Cell = number | "";
type Statement = readonly [verb: string, key: Cell, value: Cell, rows: Cell];

/** The parameters of a log. */
export interface LogShape {
  readonly transactions: number;
  readonly keys: number;
  readonly verbs: readonly Verb[];
  /** Whether the log ends with a stale read. */
  readonly isStale?: boolean;
  /** The number of further columns, which resemble counts of rows. */
  readonly unknownColumns?: number;
}

const HEADER =
  "session,txn_id,start_us,end_us,op,key,value,rows_affected,status";
const CLIENTS = 5;
const MAX_STATEMENTS = 4;
/** The time between the effects of two transactions, in microseconds. */
const SPACING = 100;
/** The longest wait before or after an effect, which keeps a client serial. */
const MAX_WAIT = (CLIENTS - 1) * SPACING / 2;

const STALE_READ: readonly Statement[] = [
  ["UPSERT", 0, -1, 1],
  ["UPSERT", 0, -2, 1],
  ["SELECT", 0, -1, ""],
];

/** Returns the log as CSV. Transactions overlap, and complete out of order. */
export function statementLog(shape: LogShape): string {
  const { transactions, isStale, unknownColumns = 0 } = shape;
  const random = new Random("statement times");
  const noise = new Random("unknown columns");
  const columns = Array.from(
    { length: unknownColumns },
    (_, i) => `metric_${i}`,
  );
  const lines = [[HEADER, ...columns].join()];
  const log = (txn: number, statements: readonly Statement[]): void => {
    const add = (start: number, end: number, statement: Statement): void => {
      const isUpdate = ["UPDATE", "UPSERT"].includes(statement[0]);
      const metrics = columns.map(() => Number(isUpdate && noise.chance(0.9)));
      const cells = [txn % CLIENTS, txn, start, end, ...statement, "ok"];
      lines.push([...cells, ...metrics].join());
    };
    let time = MAX_WAIT + txn * SPACING;
    add(time - random.integer(MAX_WAIT), ++time, ["BEGIN", "", "", ""]);
    for (const statement of statements) add(++time, ++time, statement);
    add(++time, time + random.integer(MAX_WAIT), ["COMMIT", "", "", ""]);
  };
  execute(shape).forEach((statements, txn) => log(txn, statements));
  for (const [i, statement] of isStale ? STALE_READ.entries() : []) {
    log(transactions + (i + 1) * CLIENTS, [statement]);
  }
  return `${lines.join("\n")}\n`;
}

/** Runs random transactions one at a time, and yields their statements. */
function* execute(
  { transactions, keys, verbs }: LogShape,
): Generator<Statement[]> {
  const random = new Random("statements");
  const table = new Map<number, number>();
  let value = 0;
  const run = (verb: Verb, key: number): Statement => {
    if (verb === "SELECT") return [verb, key, table.get(key) ?? "", ""];
    if (verb === "DELETE") return [verb, key, "", Number(table.delete(key))];
    value++;
    if (verb === "UPSERT" || table.has(key)) table.set(key, value);
    return [verb, key, value, Number(table.has(key))];
  };
  for (let i = 0; i < transactions; i++) {
    yield Array.from(
      { length: 1 + random.integer(MAX_STATEMENTS) },
      () => run(random.pick(verbs), random.integer(keys)),
    );
  }
}
