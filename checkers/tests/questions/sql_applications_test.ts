/** Checks the logs of generated applications on a real SQLite. */
import { DatabaseSync } from "node:sqlite";
import { needs, searchSeeds, sized } from "@glomers/test-support";
import {
  assertDecisive,
  checkApplication,
  type Connection,
  type Outcome,
} from "@glomers/test-support/applications";

function connectionTo(database: DatabaseSync): Connection {
  database.exec("PRAGMA synchronous = OFF");
  return {
    execute(sql) {
      try {
        const statement = database.prepare(sql);
        if (!/^SELECT|RETURNING/.test(sql)) {
          return { count: Number(statement.run().changes) };
        }
        const rows = statement.all().map(({ n }) => n);
        return { rows, count: rows.length };
      } catch (error) {
        if (!`${error}`.includes("database is locked")) throw error;
        return { error: "database is locked" };
      }
    },
  };
}

Deno.test(
  "SQL applications: SQLite's log is never Invalid, and one with a planted fault is never Valid",
  needs("slow"),
  async () => {
    const folder = Deno.makeTempDirSync();
    const handles = [0, 1, 2].map(() => new DatabaseSync(`${folder}/test.db`));
    try {
      handles[0].exec("PRAGMA journal_mode = WAL");
      handles[0].exec("CREATE TABLE items (id INTEGER PRIMARY KEY, n INTEGER)");
      const database = {
        name: "sqlite",
        guarantee: "strict-serializable",
        connections: handles.map(connectionTo),
      };
      const outcomes: Outcome[] = [];
      for (const seed of searchSeeds(sized({ quick: 100, full: 1500 }))) {
        outcomes.push(await checkApplication(database, `${seed}`));
      }
      assertDecisive(outcomes);
    } finally {
      for (const handle of handles) handle.close();
      Deno.removeSync(folder, { recursive: true });
    }
  },
);
