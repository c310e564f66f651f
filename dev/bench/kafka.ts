/**
 * Measures the message count of kafka.ts.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { kafka } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { published, quote } from "@glomers/cluster/workloads";
import { atMost, type Row } from "./row.ts";
import { valid } from "./runs.ts";

const area = "kafka";
const SEEDS = 11;

function options(seed: string, flags: string) {
  const bin = fileURLToPath(new URL("../../kafka.ts", import.meta.url));
  return parseTestOptions([
    "-w",
    "kafka",
    "--bin",
    bin,
    "--seed",
    seed,
    ...flags.split(" "),
  ]);
}

const run = async (seed: string, flags: string) =>
  valid(await simulate(options(seed, flags), kafka));

export async function* rows(): AsyncGenerator<Row> {
  const msgsPerOp: number[] = [];
  const common = "--concurrency 2n --rate 1000";
  for (let seed = 0; seed < SEEDS; seed++) {
    const flags = `--node-count 2 ${common} --time-limit 20`;
    const { net } = await run(`bench ${seed}`, flags);
    msgsPerOp.push(net.servers.msgsPerOp ?? NaN);
  }
  yield atMost(1.5, {
    area,
    figure: `5c: messages, worst of ${SEEDS} seeds`,
    value: Math.max(...msgsPerOp),
    unit: "msgs/op",
    peer: quote(published.log),
  });
  yield* partitions();
}

/**
 * Measures five nodes that compete to write the next slot of a shared log while
 * the network is partitioned.
 */
async function* partitions(): AsyncGenerator<Row> {
  const flags = "--node-count 5 --concurrency 2n --rate 500 --time-limit 20 " +
    "--nemesis partition --nemesis-interval 4";
  let total = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const { net } = await run(`bench ${seed}`, flags);
    total += net.servers.msgsPerOp ?? NaN;
  }
  yield atMost(4, {
    area,
    figure: `5 nodes under partitions: messages, mean of ${SEEDS} seeds`,
    value: total / SEEDS,
    unit: "msgs/op",
    peer: "500 op/s across all nodes",
  });
}
