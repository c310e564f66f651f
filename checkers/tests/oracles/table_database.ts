/**
 * Simulates sessions that insert, update and delete the rows of an SQL table.
 *
 * @module
 */
import { Random } from "@glomers/common/random";

const VERBS = [
  "SELECT",
  "SELECT",
  "INSERT",
  "UPDATE",
  "DELETE",
  "DELETE",
  "UPSERT",
] as const;
const MAX_STATEMENTS = 3;

export const TABLE_LEVELS = [
  "read-committed",
  "snapshot-isolation",
  "serializable",
] as const;

export interface TableWorkload {
  readonly seed: string;
  readonly level: typeof TABLE_LEVELS[number];
  readonly transactions: number;
  readonly keys: number;
  readonly sessions: number;
  /** The probability that a row exists at first. Its value is then NULL. */
  readonly filled?: number;
  /** The probability that a COMMIT times out. */
  readonly timeouts?: number;
  /** Whether a commit fails if another one has created or removed a row that it writes. */
  readonly hasPrimaryKey?: boolean;
  readonly verbs?: readonly TableStatement["op"][];
}

export interface TableStatement {
  /** An INSERT does nothing if its row exists. */
  readonly op: typeof VERBS[number];
  readonly key: number;
  /** The value that the statement returned or tried to write. */
  readonly value: number | null;
  /** The number of rows that a write changed. */
  readonly rows?: number;
  readonly time: number;
}

export interface TableTransaction {
  readonly session: number;
  readonly begin: number;
  readonly end: number;
  readonly outcome: "ok" | "fail" | "info";
  readonly statements: readonly TableStatement[];
}

/** A version of a row. Its value is undefined if the row is missing. */
type Version = { readonly value: number | null | undefined };

/** Returns the transactions in the order in which they ended. */
export function runTable(workload: TableWorkload): TableTransaction[] {
  const { level, keys, filled = 0, timeouts = 0, verbs = VERBS } = workload;
  const random = new Random(workload.seed);
  const table = Array.from(
    { length: keys },
    (): Version => ({ value: random.chance(filled) ? null : undefined }),
  );
  const log: TableTransaction[] = [];
  let time = 0;
  let begun = 0;

  function* transact(session: number): Generator<void> {
    const begin = ++time;
    yield;
    const visible = level === "read-committed" ? table : [...table];
    const written = new Map<number, Version>();
    const existed = new Map<number, boolean>();
    const statements: TableStatement[] = [];
    for (let i = random.integer(MAX_STATEMENTS); i >= 0; i--) {
      const [op, key] = [random.pick(verbs), random.integer(keys)];
      const found = (written.get(key) ?? visible[key]).value;
      time++;
      if (op === "SELECT") {
        statements.push({ op, key, value: found ?? null, time });
      } else {
        const applies = op === "UPSERT" ||
          (op === "INSERT") === (found === undefined);
        const value = op === "DELETE" ? null : time;
        if (applies) existed.getOrInsert(key, found !== undefined);
        if (applies) written.set(key, { value: value ?? undefined });
        statements.push({ op, key, value, rows: Number(applies), time });
      }
      yield;
    }
    const breaksKey = workload.hasPrimaryKey && existed.entries().some(
      ([key, exists]) => exists !== (table[key].value !== undefined),
    );
    const hasConflict = breaksKey ||
      statements.some(({ key }) =>
        visible[key] !== table[key] &&
        (level === "serializable" || written.has(key))
      );
    const isLost = random.chance(timeouts);
    if (!hasConflict && (!isLost || random.chance(0.5))) {
      for (const [key, version] of written) table[key] = version;
    }
    yield;
    const outcome = isLost ? "info" : hasConflict ? "fail" : "ok";
    log.push({ session, begin, end: ++time, outcome, statements });
  }

  const sessions = Array.from(
    { length: workload.sessions },
    function* (_, session) {
      while (begun++ < workload.transactions) yield* transact(session);
    },
  );
  while (log.length < workload.transactions) random.pick(sessions).next();
  return log;
}

const ENDINGS = { ok: "", fail: "40001", info: "08006" } as const;

/** Writes transactions as a CSV log of statements, with IDs in `txn_id`. */
export function tableLog(transactions: readonly TableTransaction[]): string {
  const lines = transactions.flatMap(
    ({ session, begin, end, outcome, statements }) => {
      const line = (time: number, ...cells: unknown[]): string =>
        [2 * time, 2 * time + 1, session, begin, ...cells].join();
      return [
        line(begin, "BEGIN,,,,"),
        ...statements.map(({ time, op, key, value, rows }) =>
          line(time, op, key, value, rows, "")
        ),
        line(end, "COMMIT,,,", ENDINGS[outcome]),
      ];
    },
  );
  return [
    "start_ms,end_ms,session,txn_id,op,key,value,rows_affected,error",
    ...lines,
    "",
  ].join("\n");
}

/** The `--map` entries that state all meanings of such a log, in any release. */
export const TABLE_ENTRIES: readonly string[] = [
  "transaction=txn_id",
  "insert.exists=fail",
  "insert.0=mismatch",
  "update.0=absent",
  "delete.0=absent",
];
