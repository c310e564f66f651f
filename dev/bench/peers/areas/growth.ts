/**
 * Measures how the cost of the `check` command grows from 100,000 to 1,000,000
 * operations. Each kind of history has its own area, to keep the areas short.
 *
 * @module
 */
import { atMost, type Row } from "../../row.ts";
import { check } from "../commands.ts";
import { kafkaHistory, transactionHistory } from "../inputs/histories.ts";
import { measure } from "../measure.ts";
import { GROWTH, growth } from "../ratios.ts";
import { inWorkspace } from "../workspace.ts";

const SIZES = [100_000, 100_000 * GROWTH];

/** The memory target for a million Kafka operations, in MB. */
const KAFKA_MEMORY = 800;

/** Measures the growth for transactions, as JSONL and as EDN. */
export function transactionRows(
  area: string,
  model: "list-append" | "rw-register",
): Iterable<Row> {
  return inWorkspace(function* (workspace) {
    for (const format of ["jsonl", "edn"] as const) {
      const [small, large] = SIZES.map((size) =>
        measure(check(workspace.write(transactionHistory(model, size), format)))
      );
      yield* growth(area, `${model} as ${format.toUpperCase()}`, small, large);
    }
  });
}

/** Measures the growth for Kafka, and the memory for the larger history. */
export function kafkaRows(area: string): Iterable<Row> {
  return inWorkspace(function* (workspace) {
    const [small, large] = SIZES.map((size) =>
      measure(check(workspace.write(kafkaHistory(size))))
    );
    yield atMost(KAFKA_MEMORY, {
      area,
      figure: "1,000,000 Kafka operations: peak memory",
      value: large.megabytes,
      unit: "MB",
      peer: `${large.seconds.toFixed(1)} s of CPU time`,
    });
    yield* growth(area, "Kafka", small, large);
  });
}
