/**
 * Measures txn.ts's message count and latency at several cluster sizes.
 *
 * @module
 */
import { txn } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { runTest } from "@glomers/store/run";
import { simulate } from "@glomers/cluster/run";
import { published, quote } from "@glomers/cluster/workloads";
import { atMost, noTarget, type Row } from "./row.ts";
import { valid } from "./runs.ts";

const area = "txn";

function options(...flags: string[]) {
  const bin = new URL("../../txn.ts", import.meta.url).pathname;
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
  for (const nodes of [3, 10, 25, 50]) {
    const result = valid(
      await simulate(
        options("--node-count", `${nodes}`, "--time-limit", "5"),
        txn,
      ),
    );
    yield noTarget({
      area,
      figure: `${nodes} nodes, 1000 op/s: messages per node`,
      value: result.net.servers.msgCount / (5 * nodes),
      unit: "msgs/s",
      peer:
        "each node sends at most 50 batches per second to each of log2(n) peers",
    });
  }
}
