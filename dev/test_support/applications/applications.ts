/**
 * Generates small applications, and records the statements that they send to a
 * database. The sessions take turns as the seed decides, so the database must
 * answer a statement with an error instead of waiting for a lock.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";

/** A driver's answer. `rows` has the only column of each row that was returned. */
export type Reply =
  | { readonly rows?: readonly unknown[]; readonly count?: number }
  | { readonly error: string };

export interface Connection {
  execute(sql: string): Reply | Promise<Reply>;
}

export interface Database {
  /** The name for `--database`. */
  readonly name: string;
  /** The consistency model that its transactions satisfy. */
  readonly guarantee: string;
  readonly connections: readonly Connection[];
}

/** A statement as an application logs it. */
export interface Statement {
  readonly op: string;
  readonly sql: string;
  readonly key?: number;
  /** The argument, which may be a difference. */
  readonly value?: number;
  readonly isRelative?: boolean;
  /** The argument of a further condition. */
  readonly expected?: number;
}

export interface Logged extends Statement {
  readonly session: number;
  readonly transaction: number | undefined;
  readonly reply: Reply;
}

/** The statements of a transaction, each of which is given the value that it read. */
type Transaction = Generator<Statement, void, number | undefined>;

interface Context {
  readonly random: Random;
  key(): number;
  /** Returns a value that has not been used before. */
  unique(): number;
}

export const select = (key: number): Statement => ({
  op: "SELECT",
  key,
  sql: `SELECT n FROM items WHERE id = ${key}`,
});

export const update = (
  key: number,
  value: number,
  expected?: number,
): Statement => ({
  op: "UPDATE",
  key,
  value,
  expected,
  sql: `UPDATE items SET n = ${value} WHERE id = ${key}` +
    (expected === undefined ? "" : ` AND n = ${expected}`),
});

export const insert = (
  key: number,
  value: number,
  onConflict = "",
): Statement => ({
  op: "INSERT",
  key,
  value,
  sql: `INSERT INTO items VALUES (${key}, ${value}) ${onConflict}`,
});

export const increment = (
  key: number,
  value: number,
  clause: string,
): Statement => ({
  op: "UPDATE",
  key,
  value,
  isRelative: true,
  sql: `UPDATE items SET n = n + ${value} WHERE id = ${key} ${clause}`,
});

const add = ({ key, random }: Context, clause = ""): Statement =>
  increment(key(), random.pick([-30, -5, -1, 1, 2, 5, 20]), clause);

export const APPLICATIONS = {
  *"unique values"({ key, unique }: Context): Transaction {
    yield select(key());
    yield update(key(), unique());
  },
  *"transfers"({ key, random }: Context): Transaction {
    const amount = random.pick([5, 10, 20]);
    for (const change of [-amount, amount]) {
      const account = key();
      const balance = yield select(account);
      yield update(account, balance! + change);
    }
  },
  *"flags"({ key, random }: Context): Transaction {
    yield select(key());
    // A blind write of a row's unread start would look exactly like an anomaly.
    yield update(key(), random.pick([0, 1]));
  },
  *"differences"(context: Context): Transaction {
    yield add(context);
    yield select(context.key());
  },
  *"guarded differences"(context: Context): Transaction {
    // The guard holds at first, because no log could hint at one that never does.
    yield add(context, "AND n >= 95");
    yield select(context.key());
  },
  *"RETURNING"(context: Context): Transaction {
    yield add(context, "RETURNING n");
    yield select(context.key());
  },
  *"optimistic locking"({ key, unique }: Context): Transaction {
    const id = key();
    yield update(id, unique(), yield select(id));
  },
  *"upserts"({ key, unique }: Context): Transaction {
    yield select(key());
    const onConflict = "ON CONFLICT (id) DO UPDATE SET n = excluded.n";
    yield insert(key(), unique(), onConflict);
  },
} as const;

export interface Plan {
  readonly application: keyof typeof APPLICATIONS;
  /** Whether the log has the statements that fill the table. */
  readonly logsSetup: boolean;
  readonly startsEqual: boolean;
  readonly keys: number;
  readonly transactions: number;
  /** The probability that a transaction's statements each commit at once. */
  readonly autocommit: number;
}

/** Returns the value with which the table is filled for a key. */
export const startOf = ({ startsEqual }: Plan, key: number): number =>
  startsEqual ? 100 : 90 + 5 * key;

/** Runs statements in the order of the calls, and logs them. */
export class Recorder {
  readonly log: Logged[] = [];
  #transactions = 0;

  constructor(readonly database: Database) {}

  nextTransaction(): number {
    return ++this.#transactions;
  }

  async execute(
    session: number,
    transaction: number | undefined,
    statement: Statement,
  ): Promise<Reply> {
    const connection = this.database.connections[session];
    const reply = await connection.execute(statement.sql);
    this.log.push({ ...statement, session, transaction, reply });
    return reply;
  }
}

export const control = (op: string): Statement => ({ op, sql: op });

export async function runApplication(
  recorder: Recorder,
  plan: Plan,
  random: Random,
): Promise<void> {
  const { connections } = recorder.database;
  let last = 1000;
  const context: Context = {
    random,
    key: () => 1 + random.integer(plan.keys),
    unique: () => last += 1 + random.integer(50),
  };
  await connections[0].execute("DELETE FROM items");
  for (let key = 1; key <= plan.keys; key++) {
    const statement = insert(key, startOf(plan, key));
    if (plan.logsSetup) await recorder.execute(0, undefined, statement);
    else await connections[0].execute(statement.sql);
  }

  let remaining = plan.transactions;
  /** Yields after each statement. */
  async function* runSession(session: number): AsyncGenerator<void> {
    while (remaining-- > 0) {
      const id = random.chance(plan.autocommit)
        ? undefined
        : recorder.nextTransaction();
      const succeeds = async (statement: Statement): Promise<boolean> =>
        !("error" in await recorder.execute(session, id, statement));
      if (id !== undefined) await succeeds(control("BEGIN"));
      const statements = APPLICATIONS[plan.application](context);
      let step = statements.next();
      while (!step.done) {
        yield;
        const reply = await recorder.execute(session, id, step.value);
        if ("error" in reply) break;
        step = statements.next(Number(reply.rows?.[0]));
      }
      yield;
      if (id === undefined) continue;
      const commits = step.done && random.chance(0.9);
      if (commits && await succeeds(control("COMMIT"))) continue;
      await succeeds(control("ROLLBACK"));
    }
  }
  const sessions = connections.map((_, session) => runSession(session));
  while (sessions.length > 0) {
    const position = random.integer(sessions.length);
    if ((await sessions[position].next()).done) sessions.splice(position, 1);
  }
}
