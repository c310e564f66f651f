/**
 * Measures the message count and latency of txn.ts.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { txn } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { runTest } from "@glomers/store/run";
import { simulate } from "@glomers/cluster/run";
import { published, quote } from "@glomers/cluster/workloads";
import { atMost, type Row } from "./row.ts";
import { valid } from "./runs.ts";

const area = "txn";

function options(...flags: string[]) {
  const bin = fileURLToPath(new URL("../../txn.ts", import.meta.url));
  return parseTestOptions([
    "-w",
    "txn-rw-register",
    "--bin",
    bin,
    "--seed",
    "bench",
    "--consistency-models",
    "causal-cerone,strong-session-read-committed",
    "--availability",
    "total",
    "--concurrency",
    "2n",
    "--rate",
    "1000",
    ...flags,
  ]);
}

export async function* rows(): AsyncGenerator<Row> {
  const flags = ["--node-count", "2", "--nemesis", "partition"];
  const simulated = await simulate(
    options(...flags, "--time-limit", "20"),
    txn,
  );
  yield atMost(0.3, {
    area,
    figure:
      "6c, checked for causal consistency and strong session read committed: messages",
    value: valid(simulated).net.servers.msgsPerOp ?? NaN,
    unit: "msgs/op",
    peer: `${quote(published.transactions)}, at read committed`,
  });
  const real = await runTest(options(...flags, "--time-limit", "8"));
  yield atMost(5, {
    area,
    figure: "6c with real processes: p99 transaction latency",
    value: valid(real).latencies["0.99"],
    unit: "ms",
    peer: "own target",
  });
}
