/**
 * Measures the rw-register checker on histories for which it has to search.
 *
 * @module
 */
import { type Row } from "../row.ts";
import { type Job, measureInSubprocess } from "./txn_job.ts";

const area = "txn_search";

/**
 * Cases in which the checker must search for a total order of the transactions,
 * because the history has no timestamps or is invalid.
 */
const searches: readonly (Pick<Job, "model" | "isolation" | "lacksTimes">)[] = [
  {
    model: "strong-session-serializable",
    isolation: "strict-serializable",
    lacksTimes: true,
  },
  {
    model: "strong-session-snapshot-isolation",
    isolation: "snapshot-isolation",
    lacksTimes: true,
  },
  { model: "serializable", isolation: "snapshot-isolation" },
  { model: "snapshot-isolation", isolation: "read-committed" },
];

export async function* rows(): AsyncGenerator<Row> {
  const common = { area, peer: "own target" };
  for (const { lacksTimes = false, ...search } of searches) {
    for (const count of [1_000, 10_000, 100_000]) {
      const job = {
        name: "rw-register",
        count,
        lacksTimes,
        ...search,
      } as const;
      const { seconds, valid } = await measureInSubprocess(
        job,
        lacksTimes,
        "unknown",
      );
      const how = lacksTimes ? "valid, without timestamps" : "invalid";
      yield {
        ...common,
        figure: `rw-register, ${search.model}, ${
          count.toLocaleString("en")
        }, ${how}: CPU time`,
        value: seconds,
        unit: "s",
        target: "a definite verdict",
        pass: valid !== "unknown",
      };
    }
  }
}
