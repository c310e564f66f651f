/**
 * Compares the serializability check of logs with INSERTs and DELETEs, which
 * must search, with their strict check, which real time makes easy.
 *
 * @module
 */
import { join } from "node:path";
import { type Row } from "../../row.ts";
import { check, EXIT, ROOT } from "../commands.ts";
import { recordPostgres } from "../inputs/postgres_log.ts";
import { measure } from "../measure.ts";
import { ratio } from "../ratios.ts";
import { inWorkspace } from "../workspace.ts";

/** The targets, as multiples of the time for the strict check. */
const LIMITS = { stored: 5, live: 10 } as const;
const LEVELS = ["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"];
/** The difficulty varies widely, so each level has several logs. */
const LOGS_PER_LEVEL = 5;
const WORKLOAD = { transactions: 1000, keys: 20, sessions: 8 } as const;

function compare(
  name: string,
  path: string,
  limit: number,
  ...more: string[]
): Row {
  const other = "strict-serializable";
  const [theirs, ours] = [other, "serializable"].map((level) => {
    const flags = [
      "--map=transaction=txn_id",
      `--consistency-models=${level}`,
      ...more,
    ];
    return measure({
      ...check({ path, model: "rw-register", flags }),
      codes: Object.values(EXIT),
    });
  });
  const work = `${name}, ${Object.keys(EXIT)[ours.code]}`;
  const row = ratio(
    "seconds",
    { area: "rows", work, ours, other, theirs },
    limit,
  );
  return { ...row, pass: row.pass && ours.code !== EXIT.unknown };
}

export async function* rows(): AsyncGenerator<Row> {
  const url = Deno.env.get("GLOMERS_DATABASE_URL");
  const logs = new Map<string, string>();
  if (url === undefined) {
    console.error(
      "Skipping the live logs, which require psql and GLOMERS_DATABASE_URL.",
    );
  } else {
    for (const level of LEVELS) {
      for (let i = 1; i <= LOGS_PER_LEVEL; i++) {
        logs.set(
          `${level} ${i}`,
          await recordPostgres(url, { ...WORKLOAD, level }),
        );
      }
    }
  }
  yield* inWorkspace(function* ({ folder }) {
    yield compare(
      "160 stored transactions",
      join(ROOT, "checkers/tests/txn/postgres_log.csv"),
      LIMITS.stored,
    );
    for (const [name, log] of logs) {
      const path = join(folder, "log.csv");
      Deno.writeTextFileSync(path, log);
      yield compare(name, path, LIMITS.live, "--database=postgres");
    }
  });
}
