/**
 * Compares the transaction checkers with a brute-force oracle on small random
 * histories, and counts the disagreements.
 *
 * To check one model and list the failing seeds, run `deno run --allow-all
 * dev/bench/checkers/txn_oracle.ts append read-committed 1000`.
 *
 * @module
 */
import {
  compare,
  type OracleModel,
  oracleModels,
} from "@glomers/checkers/oracles";
import { atMost, type Row } from "../row.ts";
import { sized } from "@glomers/test-support";

const area = "txn_oracle";
/** The number of histories per model. The full comparison takes much longer. */
const COUNT = sized({ quick: 5000, full: 100_000 });
/**
 * The models for which the rw-register checker is allowed to return an unknown
 * verdict.
 */
const incomplete: ReadonlySet<OracleModel> = new Set([
  "consistent-view",
  "parallel-snapshot-isolation",
]);
const writes = { w: "rw-register", append: "list-append" } as const;

function* seeds(count: number): Generator<string> {
  for (let i = 0; i < count; i++) yield `bench/${i}`;
}

export function* rows(): Generator<Row> {
  for (const write of ["w", "append"] as const) {
    for (const model of oracleModels) {
      const { allowed, forbidden, unknown, undecided, falseAlarms, missed } =
        compare(write, model, seeds(COUNT));
      const mayBeUnknown = write === "w" && incomplete.has(model);
      yield atMost(0, {
        area,
        figure: `${
          writes[write]
        }, ${model}: false positives and false negatives`,
        value: falseAlarms.length + missed.length +
          (mayBeUnknown ? 0 : undecided.length),
        unit: "",
        peer:
          `brute force on ${allowed} valid histories (${unknown} unknown) and ` +
          `${forbidden} invalid ones (${undecided.length} unknown)`,
      });
    }
  }
}

if (import.meta.main) {
  const [write, model, count] = Deno.args;
  const isModel = (name: string): name is OracleModel =>
    oracleModels.some((model) => model === name);
  if ((write !== "w" && write !== "append") || !isModel(model)) {
    throw new TypeError(
      `the first argument must be w or append, and the second must be one of ${
        oracleModels.join(", ")
      }`,
    );
  }
  console.log(compare(write, model, seeds(Number(count))));
}
