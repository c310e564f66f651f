/**
 * Checks transactions for strict serializability, on a valid history and on a
 * history with stale reads, whose dependency graph has many long cycles.
 *
 * @module
 */
import { atMost, type Row } from "../row.ts";
import { measureInSubprocess, names } from "./txn_job.ts";

const area = "txn_checker";

export async function* rows(): AsyncGenerator<Row> {
  const common = { area, peer: "own target" };
  for (const name of names) {
    for (const isolation of ["strict-serializable", "serializable"] as const) {
      const model = "strict-serializable";
      const isValid = isolation === model;
      const job = { name, model, isolation, count: 100_000 };
      const { seconds, megabytes } = await measureInSubprocess(job, isValid);
      const history = isValid ? "a valid history" : "stale reads";
      const figure = `${name}, 100,000 transactions, ${history}`;
      yield atMost(3, {
        ...common,
        figure: `${figure}: CPU time`,
        value: seconds,
        unit: "s",
      });
      yield atMost(1000, {
        ...common,
        figure: `${figure}: peak memory`,
        value: megabytes,
        unit: "MB",
      });
    }
  }
}
