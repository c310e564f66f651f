/**
 * Measures the message count and latency of counter.ts.
 *
 * @module
 */
import { counter } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { atMost, noTarget, type Row } from "./row.ts";
import { valid } from "./runs.ts";

const area = "counter";
const SEEDS = 21;

function run(seed: string, flags: string) {
  const options = parseTestOptions([
    "--bin",
    "-",
    "--seed",
    seed,
    "--rate",
    "100",
    "--time-limit",
    "20",
    ...flags.split(" "),
  ]);
  return simulate(options, counter);
}

export async function* rows(): AsyncGenerator<Row> {
  const partitioned = "--node-count 3 --nemesis partition";
  for (
    const [figure, flags] of [
      ["4", `-w g-counter ${partitioned}`],
      ["4, without partitions", "-w g-counter --node-count 3"],
      ["4, pn-counter", `-w pn-counter ${partitioned}`],
    ]
  ) {
    const msgsPerOp: number[] = [];
    const latencies: number[] = [];
    for (let seed = 0; seed < SEEDS; seed++) {
      const result = valid(await run(`bench ${seed}`, flags));
      msgsPerOp.push(result.net.servers.msgsPerOp ?? NaN);
      latencies.push(result.latencies["1"]);
    }
    const messages = {
      area,
      figure: `${figure}: messages, worst of ${SEEDS} seeds`,
      value: Math.max(...msgsPerOp),
      unit: "msgs/op",
    };
    // pn-counter has no message target. Half of its operations are adds, and
    // each add must be written to the key-value store.
    yield flags.includes("pn-counter")
      ? noTarget({
        ...messages,
        peer: "2 messages per write, 0.5 writes per operation",
      })
      : atMost(1, { ...messages, peer: "own target" });
    yield noTarget({
      area,
      figure: `${figure}: slowest operation`,
      value: Math.max(...latencies),
      unit: "ms",
      peer: "an add waits for its own write and for the previous write",
    });
  }
}
