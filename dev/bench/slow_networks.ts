/**
 * Measures how often the solutions that use services would break a run on
 * Maelstrom when the network is slow, and how many of their requests fail.
 *
 * @module
 */
import { counter, kafka } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { atMost, noTarget, type Row } from "./row.ts";

const area = "slow_networks";
const SEEDS = 100;
const LOAD = "--node-count 3 --concurrency 4n --rate 50 --time-limit 20 " +
  "--latency-dist exponential";

const settings = [
  { program: counter, workload: "g-counter", latency: 1000 },
  { program: kafka, workload: "kafka", latency: 500 },
];

export async function* rows(): AsyncGenerator<Row> {
  for (const { program, workload, latency } of settings) {
    const total = { late: 0, busy: 0, notValid: 0, requests: 0, ok: 0 };
    for (let seed = 0; seed < SEEDS; seed++) {
      const flags = `--bin - -w ${workload} ${LOAD} --latency ${latency} ` +
        `--seed slow/${seed}`;
      const options = parseTestOptions(flags.split(" "));
      const { hazards, valid, history } = await simulate(options, program);
      total.late += hazards?.lateReplies ?? 0;
      if (hazards?.serviceRequestsAtEnd) total.busy++;
      if (valid !== true) total.notValid++;
      // Kafka's clients crash on purpose, without sending a request.
      for (const { type } of history.filter(({ f }) => f !== "crash")) {
        if (type === "invoke") total.requests++;
        if (type === "ok") total.ok++;
      }
    }
    const row = (figure: string, value: number, unit = "") => ({
      area,
      figure: `${workload} at ${latency} ms: ${figure}`,
      value,
      unit,
      peer: `${SEEDS} seeds`,
    });
    const failed = 100 * (1 - total.ok / total.requests);
    yield atMost(0, row("late replies", total.late));
    yield noTarget(row("runs that end during a service request", total.busy));
    yield noTarget(row("requests that did not succeed", failed, "%"));
    yield noTarget(row("runs that are not valid", total.notValid));
  }
}
