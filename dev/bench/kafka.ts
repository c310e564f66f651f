/**
 * Measures the message count, latency and throughput of kafka.ts, and how the
 * solution scales with the length of the log and the size of the cluster.
 *
 * @module
 */
import { median, type Op, pairs } from "@glomers/checkers/history";
import { kafka } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { type TestResult } from "@glomers/cluster";
import { runTest } from "@glomers/store/run";
import { simulate } from "@glomers/cluster/run";
import { published, quote } from "@glomers/cluster/workloads";
import { atLeast, atMost, noTarget, type Row } from "./row.ts";
import { busiestNode, valid } from "./runs.ts";

const area = "kafka";
const SEEDS = 11;

function options(seed: string, flags: string) {
  const bin = new URL("../../kafka.ts", import.meta.url).pathname;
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
  valid(await simulate(options(seed, flags), kafka, { keepJournal: true }));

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
  yield* throughput();
  yield* segments();
  yield* scale();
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

/**
 * Measures the throughput of real processes at several target request rates,
 * using more clients for higher rates.
 */
async function* throughput(): AsyncGenerator<Row> {
  const seconds = 6;
  for (const [rate, clients] of [[1000, 4], [5000, 40], [20_000, 160]]) {
    const result = valid(
      await runTest(options(
        "bench",
        `--node-count 2 --concurrency ${clients} --rate ${rate} ` +
          `--time-limit ${seconds} --key-count 100 --max-writes-per-key 1000`,
      )),
    );
    const { done, sends } = await measure(result);
    const row = { area, peer: `${clients} clients, real processes` };
    const reached = done / seconds;
    const measured = {
      ...row,
      figure: `target of ${rate} op/s: throughput`,
      value: reached,
      unit: "op/s",
    };
    // Only the lowest rate has a target, because the test runner and its
    // clients compete with the nodes for the machine's two cores.
    yield rate === 1000 ? atLeast(0.8 * rate, measured) : noTarget(measured);
    yield noTarget({
      ...row,
      figure: `target of ${rate} op/s: median send latency`,
      value: median(sends),
      unit: "ms",
    });
    yield noTarget({
      ...row,
      figure: `target of ${rate} op/s: p99 send latency`,
      value: sends[Math.floor(sends.length * 0.99)],
      unit: "ms",
    });
  }
}

interface Measured {
  /**
   * The number of successful operations, excluding `assign` operations and
   * final reads.
   */
  readonly done: number;
  /** The latencies of successful sends in ms, in ascending order. */
  readonly sends: readonly number[];
}

/** Computes the measurements from the stored history of a run. */
async function measure({ storePath }: TestResult): Promise<Measured> {
  const text = await Deno.readTextFile(`${storePath}/history.jsonl`);
  const history: Op[] = text.trim().split("\n").map((line) => JSON.parse(line));
  const ended = pairs(history).filter(({ invoke, complete }) =>
    complete?.type === "ok" && !invoke.final && invoke.f !== "assign"
  );
  return {
    done: ended.length,
    sends: ended.filter(({ invoke }) => invoke.f === "send")
      .map(({ invoke, complete }) =>
        ((complete?.time ?? 0) - invoke.time) / 1e6
      ).sort((a, b) => a - b),
  };
}

/**
 * Checks that the number of bytes written to lin-kv per message does not
 * increase as the log grows.
 */
async function* segments(): AsyncGenerator<Row> {
  const bytes: number[] = [];
  for (const seconds of [2, 20]) {
    const { journal, history } = await run(
      "bench",
      `--node-count 2 ${common20} --time-limit ${seconds}`,
    );
    let written = 0;
    for (const { type, packet } of journal.events) {
      const isWrite = type === "send" && packet.dest === "lin-kv" &&
        packet.body.type === "cas";
      if (isWrite) written += packet.text.length;
    }
    const sends = history.filter(({ f, type }) => f === "send" && type === "ok")
      .length;
    bytes.push(written / sends);
  }
  yield noTarget({
    area,
    figure: "bytes written to lin-kv per message, including offset commits",
    value: bytes[0],
    unit: "bytes",
    peer: "a 2 s run of stage 5c",
  });
  yield atMost(1.2, {
    area,
    figure: "relative bytes per message when the log is ten times as long",
    value: bytes[1] / bytes[0],
    unit: "x",
    peer: "should depend on the batch size, not the log length",
  });
}

const common20 = "--concurrency 2n --rate 1000 --max-writes-per-key 1000";

/** Measures larger clusters at the same request rate. */
async function* scale(): AsyncGenerator<Row> {
  const seconds = 5;
  for (const nodes of [3, 10, 25, 50]) {
    const { journal, net } = await run(
      "bench",
      `--node-count ${nodes} --concurrency 2n --rate 1000 --latency 1 ` +
        `--time-limit ${seconds}`,
    );
    yield noTarget({
      area,
      figure: `${nodes} nodes: messages`,
      value: net.servers.msgsPerOp ?? NaN,
      unit: "msgs/op",
      peer: "1,000 op/s across all nodes",
    });
    yield noTarget({
      area,
      figure: `${nodes} nodes: messages sent and received by the busiest node`,
      value: busiestNode(journal, seconds),
      unit: "msgs/s",
      peer: "1,000 op/s across all nodes",
    });
  }
}
