/**
 * Measures counter.ts's message count and latency at several cluster sizes.
 *
 * @module
 */
import { counter } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { atMost, noTarget, type Row } from "./row.ts";
import { busiestNode, valid } from "./runs.ts";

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
  return simulate(options, counter, { keepJournal: true });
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
  let smallest: number | undefined;
  for (const nodes of [3, 10, 25, 50]) {
    const flags = `-w g-counter --node-count ${nodes} --latency 10`;
    const { journal, net } = valid(await run("bench", flags));
    const busiest = busiestNode(journal, 20);
    smallest ??= busiest;
    yield atMost(Math.round(2 * smallest), {
      area,
      figure: `${nodes} nodes: messages sent and received by the busiest node`,
      value: busiest,
      unit: "msgs/s",
      peer: "twice the rate with 3 nodes",
    });
    yield noTarget({
      area,
      figure: `${nodes} nodes: messages per node`,
      value: net.servers.msgCount / 20 / nodes,
      unit: "msgs/s",
      peer: "100 op/s across all nodes",
    });
  }
}
