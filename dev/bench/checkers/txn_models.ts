/**
 * Measures how the running time of the transaction checkers grows with the size
 * of the history, for each consistency model.
 *
 * @module
 */
import { type Isolation } from "@glomers/checkers/oracles";
import { atMost, noTarget, type Row } from "../row.ts";
import { measureInSubprocess, names } from "./txn_job.ts";

const area = "txn_models";
const SMALL = 20_000;
const LARGE = 200_000;

/**
 * The consistency models to check. `isolation` is the isolation level of the
 * simulated database that generates a valid history for the model. `exponent`
 * is the target for scaling: the time to check n transactions may grow no
 * faster than n^exponent.
 */
const models: readonly {
  readonly model: string;
  readonly isolation: Isolation;
  readonly exponent?: number;
}[] = [
  { model: "read-committed", isolation: "snapshot-isolation", exponent: 1.5 },
  {
    model: "monotonic-atomic-view",
    isolation: "snapshot-isolation",
    exponent: 1.5,
  },
  { model: "read-atomic", isolation: "snapshot-isolation", exponent: 1.5 },
  { model: "causal-cerone", isolation: "serializable" },
  { model: "causal", isolation: "snapshot-isolation", exponent: 1.2 },
  { model: "snapshot-isolation", isolation: "snapshot-isolation" },
  { model: "serializable", isolation: "serializable" },
  { model: "strict-serializable", isolation: "strict-serializable" },
];

export async function* rows(): AsyncGenerator<Row> {
  const common = { area, peer: "own target" };
  for (const name of names) {
    for (const { model, isolation, exponent } of models) {
      const job = { name, model, isolation };
      const small = await measureInSubprocess({ ...job, count: SMALL }, true);
      const large = await measureInSubprocess({ ...job, count: LARGE }, true);
      yield noTarget({
        area,
        figure: `${name}, ${model}, ${LARGE.toLocaleString("en")}: CPU time`,
        value: large.seconds,
        unit: "s",
        peer: `${large.megabytes.toFixed()} MB of peak memory`,
      });
      const growth = {
        ...common,
        figure: `${name}, ${model}: growth exponent of the CPU time`,
        value: Math.log(large.seconds / small.seconds) /
          Math.log(LARGE / SMALL),
        unit: "",
      };
      yield exponent === undefined
        ? noTarget(growth)
        : atMost(exponent, growth);
    }
  }
}
