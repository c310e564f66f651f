/**
 * Measures the Kafka checker on a long history with many short logs, and
 * checks that large offsets do not slow it down.
 *
 * @module
 */
import { cpuUsage } from "node:process";
import { checkKafka } from "@glomers/checkers/workloads";
import { type History, type Op } from "@glomers/checkers/history";
import { atMost, type Row } from "../row.ts";

const area = "kafka_checker";
const MESSAGES = 1_000_000;
const PROCESSES = 5;
/** The number of messages that a client sends between two polls. */
const BATCH = 10;

/**
 * Builds a history of concurrent clients. Each client sends messages to its own
 * keys, one key at a time, and polls the keys of the next client. Every message
 * is returned by exactly one poll.
 *
 * @param messagesPerKey the number of messages that a client sends before it
 * moves to a new key
 * @param scale the factor by which offsets are multiplied
 */
function makeHistory(messagesPerKey: number, scale: number): History {
  const history: Op[] = [];
  const record = (op: Pick<Op, "type" | "process" | "f" | "value">) => {
    history.push({ index: history.length, time: history.length * 1e5, ...op });
  };
  const processes = Array.from({ length: PROCESSES }, (_, p) => p);
  const keyOf = (process: number, n: number) =>
    `${PROCESSES * Math.floor(n / messagesPerKey) + process}`;
  for (let n = 0; n < MESSAGES / PROCESSES;) {
    for (let i = 0; i < BATCH; i++, n++) {
      const place = n % messagesPerKey;
      const [offset, message] = [scale * place, place + 1];
      for (const type of ["invoke", "ok"] as const) {
        for (const process of processes) {
          const sent = type === "ok" ? [offset, message] : message;
          const value = [["send", keyOf(process, n), sent]];
          record({ type, process, f: "send", value });
        }
      }
    }
    for (const process of processes) {
      record({ type: "invoke", process, f: "poll", value: [["poll"]] });
    }
    for (const process of processes) {
      const messages: Record<string, [number, number][]> = {};
      for (let m = n - BATCH; m < n; m++) {
        const place = m % messagesPerKey;
        (messages[keyOf((process + 1) % PROCESSES, m)] ??= [])
          .push([scale * place, place + 1]);
      }
      record({ type: "ok", process, f: "poll", value: [["poll", messages]] });
    }
  }
  return history;
}

/**
 * Checks a history three times and returns the lowest user CPU time, in
 * seconds.
 */
function measure(history: History): number {
  let fastest = Infinity;
  for (let i = 0; i < 3; i++) {
    const start = cpuUsage();
    const { valid, explanation } = checkKafka(history);
    fastest = Math.min(fastest, cpuUsage(start).user / 1e6);
    if (valid !== true) throw new Error(explanation?.join("\n"));
  }
  return fastest;
}

export function* rows(): Generator<Row> {
  const count = MESSAGES.toLocaleString("en");
  const figure = `${count} messages, sent and polled`;
  const peer = "own target";
  yield atMost(5, {
    area,
    figure: `${figure}, 16 per key: CPU time`,
    value: measure(makeHistory(16, 1)),
    unit: "s",
    peer,
  });
  const dense = measure(makeHistory(MESSAGES, 1));
  const sparse = measure(makeHistory(MESSAGES, 1e9));
  yield atMost(1.5, {
    area,
    figure: "offsets multiplied by 1e9: CPU time relative to dense offsets",
    value: sparse / dense,
    unit: "",
    peer:
      "the cost of Jepsen's checker grows with the offsets until it runs out of memory",
  });
}
