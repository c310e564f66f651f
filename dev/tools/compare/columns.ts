/**
 * The extra columns of generated logs. Real recorders write such columns, and
 * none of them changes whether a log is valid.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import {
  type Fields,
  type Generated,
  type Operation,
} from "@glomers/test-support/histories";

type Column = (
  operation: Operation,
  random: Random,
  history: Generated,
) => unknown;

const COLUMNS: Readonly<Record<string, Column>> = {
  served_by: leaderOf,
  meta: (...args) => ({ node: leaderOf(...args) }),
  replica: (_, random) => random.pick(["db-a", "db-b", "db-c"]),
  zone: ({ process }) => process % 2 === 0 ? "east" : "west",
  cache: ({ kind, outcome }, random) => {
    if (kind !== "query") return null;
    return outcome === "ok" ? random.pick(["hit", "miss"]) : "miss";
  },
  pages_dirtied: ({ kind }, random) =>
    Number(kind !== "query" && random.chance(0.9)),
  retries: (_, random) => Number(random.chance(0.1)),
  pooled: (_, random) => random.chance(0.8),
  queue_depth: (_, random) => random.integer(8),
  wire_bytes: (_, random) => 40 + random.integer(200),
  elapsed_ticks: ({ start, end }) => end - start,
  cpu_load: (_, random) => random.integer(100) / 100,
  span: (_, random) => `s-${random.integer(1e9)}`,
  build: () => "nightly",
};

export const COLUMN_NAMES: readonly string[] = Object.keys(COLUMNS);

/**
 * Returns the server that replied, in a cluster with one failover. A violation
 * looks like a split brain, because the deposed leader serves its last step.
 */
function leaderOf(
  operation: Operation,
  _: Random,
  { operations, planted }: Generated,
): string {
  const failover = planted.at(-2) ??
    operations[Math.floor(operations.length / 2)];
  const isOldLeader = operation.start < failover.start ||
    operation === planted.at(-1);
  return isOldLeader ? "db-a" : "db-b";
}

/** Returns a function that fills the named columns for an operation. */
export function extraColumns(
  names: readonly string[],
  history: Generated,
  random: Random,
): (operation: Operation) => Fields {
  return (operation) =>
    Object.fromEntries(
      names.map((name) => [name, COLUMNS[name](operation, random, history)]),
    );
}
