/**
 * Compares the linearizability checkers with a brute-force search on small
 * random histories, and counts the disagreements.
 *
 * @module
 */
import { comparisons } from "@glomers/checkers/oracles";
import { atMost, type Row } from "../row.ts";
import { sized } from "@glomers/test-support";

/** The number of histories per model. The full comparison takes much longer. */
const COUNT = sized({ quick: 20_000, full: 100_000 });

export function* rows(): Generator<Row> {
  for (const [name, compare] of comparisons) {
    const { linearizable, others, wrong } = compare(COUNT, "bench");
    if (wrong.length > 0) console.error(wrong[0]);
    yield atMost(0, {
      area: "linearizability_oracle",
      figure: `${name}, ${linearizable} linearizable histories and ${others} ` +
        "other histories: incorrect verdicts or linearization orders",
      value: wrong.length,
      unit: "",
      peer: "brute-force search",
    });
  }
}
