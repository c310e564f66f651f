/**
 * Checks the logs of generated applications on the PostgreSQL server that
 * `.ci/databases` has started. The optional argument is the number of seeds.
 *
 * @module
 */
import assert from "node:assert/strict";
import { env } from "node:process";
import {
  assertDecisive,
  checkApplication,
  type Connection,
  type Outcome,
} from "@glomers/test-support/applications";

const DRIVER = "npm:pg@8.23.1";

const GUARANTEES = {
  "READ COMMITTED": "read-committed",
  "REPEATABLE READ": "strong-snapshot-isolation",
  "SERIALIZABLE": "serializable",
};

/** The codes of a lock timeout, a serialization failure and a deadlock. */
const EXPECTED_ERRORS = ["55P03", "40001", "40P01"];

interface Client {
  connect(): Promise<void>;
  query(
    sql: string,
  ): Promise<{ rows: { n: string }[]; rowCount: number; fields: unknown[] }>;
  end(): Promise<void>;
}

function connectionTo(client: Client): Connection {
  return {
    async execute(sql) {
      try {
        const { rows, rowCount, fields } = await client.query(sql);
        const values = fields.length > 0 ? rows.map(({ n }) => n) : undefined;
        return { rows: values, count: rowCount };
      } catch (error) {
        const { code } = error as { code: string };
        if (!EXPECTED_ERRORS.includes(code)) throw error;
        return { error: code };
      }
    },
  };
}

const seeds = Number(Deno.args[0] ?? (env.TRIES === "all" ? 1000 : 100));
const url = env.GLOMERS_DATABASE_URL ?? assert.fail("Run .ci/databases.");
const { default: pg } = await import(DRIVER);
const clients: Client[] = [0, 1, 2].map(() => new pg.Client(url));
for (const client of clients) {
  await client.connect();
  // The sessions take turns, so no statement may wait for another session.
  await client.query("SET lock_timeout = '5ms'");
}
await clients[0].query("CREATE TABLE items (id INT PRIMARY KEY, n BIGINT)");

const outcomes: Outcome[] = [];
for (const [level, guarantee] of Object.entries(GUARANTEES)) {
  for (const client of clients) {
    await client.query(`SET default_transaction_isolation = '${level}'`);
  }
  const database = {
    name: "postgres",
    guarantee,
    connections: clients.map(connectionTo),
  };
  for (let seed = 0; seed < seeds; seed++) {
    outcomes.push(
      await checkApplication(database, `${level} ${seed}`),
    );
  }
}
console.log(assertDecisive(outcomes));
await clients[0].query("DROP TABLE items");
for (const client of clients) await client.end();
