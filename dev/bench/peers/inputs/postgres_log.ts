/**
 * Records the statements of concurrent sessions of a live PostgreSQL server.
 * Each session is a `psql` process.
 *
 * @module
 */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { linesOf } from "@glomers/common";
import { Random } from "@glomers/common/random";

export interface PostgresWorkload {
  /** The isolation level in SQL, such as `REPEATABLE READ`. */
  readonly level: string;
  /** The number of transactions that must commit. */
  readonly transactions: number;
  readonly keys: number;
  readonly sessions: number;
}

const HEADER = "start_us,end_us,session,txn_id,op,key,value,rowcount,sqlstate";
const VERBS = ["SELECT", "SELECT", "INSERT", "UPDATE", "DELETE"] as const;
const MAX_STATEMENTS = 4;
const SUCCESS = "00000";

const now = (): number => Math.round(performance.now() * 1000);

/** Returns the log as CSV. It uses a new table, which it drops afterward. */
export async function recordPostgres(
  url: string,
  { level, transactions, keys, sessions }: PostgresWorkload,
): Promise<string> {
  const table = `glomers_${crypto.randomUUID().replaceAll("-", "")}`;
  const random = new Random(table);
  const lines = [HEADER];
  let begun = 0;
  let committed = 0;
  let written = 0;

  const statements = (key: number, value: number) => ({
    BEGIN: `BEGIN ISOLATION LEVEL ${level}`,
    COMMIT: "COMMIT",
    ROLLBACK: "ROLLBACK",
    SELECT: `SELECT v FROM ${table} WHERE k = ${key}`,
    INSERT: `INSERT INTO ${table} VALUES (${key}, ${value})`,
    UPDATE: `UPDATE ${table} SET v = ${value} WHERE k = ${key}`,
    DELETE: `DELETE FROM ${table} WHERE k = ${key}`,
  });

  async function runSession(session: number): Promise<void> {
    const psql = spawn("psql", ["-XAtq", url], {
      stdio: ["pipe", "pipe", "ignore"],
    });
    const output = linesOf(psql.stdout);
    const readLine = async (): Promise<string> =>
      (await output.next()).value ?? assert.fail("psql exited early");

    /** Runs and logs a statement, and returns whether it succeeded. */
    async function run(
      txn: number,
      verb: keyof ReturnType<typeof statements>,
      key?: number,
    ): Promise<boolean> {
      let value = verb === "INSERT" || verb === "UPDATE"
        ? ++written
        : undefined;
      const sql = statements(key ?? 0, written)[verb];
      const start = now();
      psql.stdin.write(`${sql};\n\\echo :SQLSTATE :ROW_COUNT\n`);
      let reply = await readLine();
      // A snapshot may show a deleted row before the one that replaced it.
      while (!reply.includes(" ")) {
        value = Number(reply);
        reply = await readLine();
      }
      const [state, rows] = reply.split(" ");
      const outcome = state === SUCCESS ? [rows, ""] : ["", state];
      lines.push(
        [start, now(), session, txn, verb, key, value, ...outcome].join(),
      );
      return state === SUCCESS;
    }

    while (committed < transactions) {
      const txn = ++begun;
      let isIntact = await run(txn, "BEGIN");
      for (let i = random.integer(MAX_STATEMENTS); isIntact && i >= 0; i--) {
        isIntact = await run(txn, random.pick(VERBS), random.integer(keys));
      }
      if (!isIntact) await run(txn, "ROLLBACK");
      else if (await run(txn, "COMMIT")) committed++;
    }
    psql.stdin.end();
  }

  execFileSync("psql", [
    "-Xqc",
    `CREATE TABLE ${table} (k INT PRIMARY KEY, v INT)`,
    url,
  ]);
  try {
    await Promise.all(
      Array.from({ length: sessions }, (_, i) => runSession(i)),
    );
  } finally {
    execFileSync("psql", ["-Xqc", `DROP TABLE ${table}`, url]);
  }
  return `${lines.join("\n")}\n`;
}
