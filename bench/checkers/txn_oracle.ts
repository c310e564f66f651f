/**
 * The checkers of transactions against the oracle: of 100,000 random small
 * histories of each kind, how many each model's check gets wrong.
 *
 * `deno run --allow-all bench/checkers/txn_oracle.ts append read-committed 1000` does the
 * same for one model, and names the seeds.
 *
 * @module
 */
import { compare } from "../../tests/support/oracles/txn_comparison.ts";
import {
  type OracleModel,
  oracleModels,
} from "../../tests/support/oracles/txn_oracle.ts";
import { atMost, type Row } from "../row.ts";

const area = "txn_oracle";
const COUNT = 100_000;
/** Models that registers leave open where no stronger one holds. */
const open: ReadonlySet<OracleModel> = new Set([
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
      const isOpen = write === "w" && open.has(model);
      yield atMost(0, {
        area,
        figure: `${writes[write]}, ${model}: false alarms and misses`,
        value: falseAlarms.length + missed.length +
          (isOpen ? 0 : undecided.length),
        unit: "",
        peer:
          `all orders of ${allowed} right histories (${unknown} unknown), ` +
          `${forbidden} broken (${undecided.length} unknown)`,
      });
    }
  }
}

if (import.meta.main) {
  const [write, model, count] = Deno.args;
  const isModel = (name: string): name is OracleModel =>
    oracleModels.some((it) => it === name);
  if ((write !== "w" && write !== "append") || !isModel(model)) {
    throw new TypeError(`w or append, and one of ${oracleModels.join(", ")}`);
  }
  console.log(compare(write, model, seeds(Number(count))));
}
