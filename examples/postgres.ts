#!/usr/bin/env -S deno run --quiet --no-config --allow-net --allow-env --allow-read
/**
 * Forwards `txn-list-append` transactions to the PostgreSQL server at
 * GLOMERS_DATABASE_URL. The argument is the isolation level, such as
 * `repeatable-read`. See docs/live_databases.md.
 */
// deno-lint-ignore-file no-import-prefix -- only this file needs the driver
// @ts-types="npm:@types/pg@8"
import pg from "npm:pg@8.23.1";
import { type AppendOp, ErrorCode, RpcError, run } from "../lib/maelstrom.ts";

const LEVELS = ["read-committed", "repeatable-read", "serializable"];
const SERIALIZATION_FAILURE = "40001";

const url = Deno.env.get("GLOMERS_DATABASE_URL") ?? "";
/** The run's own table. Each row has a key and a list, such as `1,2,3`. */
const table = `glomers_${Deno.env.get("GLOMERS_RUN_ID")}`;

type Result = ["r", unknown, number[] | null] | ["append", unknown, unknown];

function openPool(): pg.Pool {
  // The message omits the URL, which may contain a password.
  if (!URL.parse(url)?.host) {
    throw new Error("Set GLOMERS_DATABASE_URL to postgres://USER@HOST:PORT/DB");
  }
  const pool = new pg.Pool({
    connectionString: url,
    connectionTimeoutMillis: 4000,
  });
  // A broken connection is logged, and the pool replaces it.
  const log = (error: Error): void => console.error(error.message);
  return pool.on("error", log).on("connect", (db) => db.on("error", log));
}

async function perform(db: pg.PoolClient, step: AppendOp): Promise<Result> {
  const [f, key, element] = step;
  if (f === "r") {
    const select = `SELECT v FROM ${table} WHERE k = $1`;
    const { rows } = await db.query(select, [key]);
    return [f, key, rows[0]?.v.split(",").map(Number) ?? null];
  }
  await db.query(
    `INSERT INTO ${table} (k, v) VALUES ($1, $2)
     ON CONFLICT (k) DO UPDATE SET v = CONCAT(${table}.v, ',', EXCLUDED.v)`,
    [key, String(element)],
  );
  return [f, key, element];
}

async function transact(
  pool: pg.Pool,
  level: string,
  steps: AppendOp[],
): Promise<Result[]> {
  let db: pg.PoolClient | undefined;
  let sentCommit = false;
  try {
    db = await pool.connect();
    await db.query(`BEGIN ISOLATION LEVEL ${level.replace("-", " ")}`);
    // PostgreSQL would wait for a second before it looks for a deadlock.
    await db.query("SET LOCAL lock_timeout = '50ms'");
    const results: Result[] = [];
    for (const step of steps) results.push(await perform(db, step));
    sentCommit = true;
    await db.query("COMMIT");
    db.release();
    return results;
  } catch (error) {
    // A connection that cannot roll back is closed instead of being reused.
    await db?.query("ROLLBACK")
      .then(() => db?.release(), () => db?.release(true));
    if ((error as pg.DatabaseError).code === SERIALIZATION_FAILURE) {
      throw new RpcError(ErrorCode.txnConflict, String(error));
    }
    // After any other error, a COMMIT that was sent may have taken effect.
    const code = sentCommit ? ErrorCode.crash : ErrorCode.abort;
    throw new RpcError(code, String(error));
  }
}

await run((node) => {
  const level = node.args.join(" ");
  let opened: pg.Pool | undefined;
  const pool = (): pg.Pool => opened ??= openPool();

  node.external({
    async setup() {
      if (!LEVELS.includes(level)) {
        throw new Error(`After --, pass one of ${LEVELS.join(", ")}`);
      }
      await pool().query(
        `CREATE TABLE IF NOT EXISTS ${table} (k INT PRIMARY KEY, v TEXT)`,
      );
    },
    async teardown() {
      await pool().query(`DROP TABLE IF EXISTS ${table}`);
    },
  });
  node.serve("txn-list-append", {
    async txn({ txn }) {
      return { type: "txn_ok", txn: await transact(pool(), level, txn) };
    },
  });
});
