/**
 * Small histories for the anomalies that no other corpus case produces.
 *
 * @module
 */
import {
  type Event,
  history,
  jsonLines,
  op,
  transactionHistory,
} from "@glomers/test-support/histories";
import { caseName } from "./case_name.ts";
import { type HistoryCase, historyCase } from "./history_case.ts";

function events(
  name: string,
  modelAndFlags: string,
  ...parts: readonly (Event | Event[])[]
): HistoryCase {
  return historyCase(
    caseName("handwritten", name),
    modelAndFlags,
    () => jsonLines(history(...parts.flat())),
  );
}

/** Defines a case in the notation of {@linkcode transactionHistory}. */
function transactions(
  name: string,
  consistency: string,
  ...lines: readonly string[]
): HistoryCase {
  const text = lines.join("\n");
  const model = text.includes("append") ? "list-append" : "rw-register";
  return historyCase(
    caseName("handwritten", name),
    `${model} --consistency-models ${consistency}`,
    () => jsonLines(transactionHistory(text)),
  );
}

function read(process: number, result: unknown, extra = {}): Event[] {
  return op(process, "read", null, result, "ok", extra);
}

function send(process: number, offset: number, value: string): Event[] {
  return op(process, "send", [["send", "k", value]], [
    ["send", "k", [offset, value]],
  ]);
}

/** Returns a Kafka transaction that sends each value at the given offset. */
function sendAll(...records: readonly [number, string][]): Event[] {
  return op(
    0,
    "txn",
    records.map(([, value]) => ["send", "k", value]),
    records.map((record) => ["send", "k", record]),
  );
}

function poll(...records: readonly [number, string][]): Event[] {
  return op(2, "poll", [["poll"]], [["poll", { k: records }]]);
}

const NANOSECONDS_PER_MICROSECOND = 1000;
const BANK = "bank --accounts 0,1 --total-amount 100";

export const handwrittenCases: readonly HistoryCase[] = [
  events("noop", "noop", op(0, "ping", 1)),
  events("noop all failed", "noop", op(0, "ping", 1, 1, "fail")),
  events("unconfirmed initial value", "register", read(0, 7)),
  events("types differ", "register", op(0, "write", 1), read(1, "1")),
  events(
    "read of a failed write",
    "register",
    op(0, "write", 1),
    op(0, "write", 2, 2, "fail", { error: "timeout" }),
    read(1, 2),
  ),
  events(
    "refused cas",
    "cas-register",
    op(0, "write", 1),
    op(1, "cas", [1, 2], [1, 2], "fail", { error: "precondition-failed" }),
  ),
  events(
    "old version",
    "register",
    op(0, "write", [null, 1], [2, 1]),
    op(0, "write", [null, 2], [1, 2]),
  ),
  events(
    "ambiguous version",
    "register",
    op(0, "write", [null, 1], [1, 1]),
    op(0, "write", [null, 2], [1, 2]),
  ),
  events(
    "missing fence",
    "fenced-mutex",
    op(0, "acquire", { client: 0 }, { client: 0, fence: 5 }),
    op(0, "release", { client: 0 }),
    op(1, "acquire", { client: 1 }),
  ),
  events(
    "counter without an order",
    "counter",
    { process: 0, type: "invoke", f: "add", value: 1 },
    read(1, 1),
    op(2, "add", 1),
    read(1, 1),
    { process: 0, type: "ok", f: "add", value: 1 },
  ),
  events(
    "counter diverges",
    "pn-counter --check-convergence",
    op(3, "add", 2),
    op(0, "add", 1, 1, "info"),
    read(1, 2, { final: true, again: true }),
    read(2, 3, { final: true, again: true }),
  ),
  historyCase(
    "handwritten/set_read_stale_for_microseconds",
    "set-full --linearizable",
    () => {
      const stale = history(
        ...op(0, "add", 1),
        ...read(1, []),
        ...read(1, [1]),
      );
      return jsonLines(
        stale.map((event) => ({
          ...event,
          time: event.index * NANOSECONDS_PER_MICROSECOND,
        })),
      );
    },
  ),
  events(
    "stale set read",
    "set-full --linearizable",
    op(0, "add", 1),
    read(1, []),
    read(1, [1]),
  ),
  events(
    "stale set read of a repeated add",
    "set-full --linearizable",
    op(0, "add", 1),
    read(1, []),
    op(0, "add", 1),
    read(1, [1]),
  ),
  events("set that is never read", "set", op(0, "add", 1)),
  events("unexpected account", BANK, read(0, { 0: 90, 3: 10 })),
  events("missing balance", BANK, read(0, { 0: 100, 1: null })),
  events("negative balance", BANK, read(0, { 0: 110, 1: -10 })),
  events(
    "skipped causal write",
    "causal-register",
    op(0, "read-init", ["k", null], ["k", 0]),
    op(0, "write", ["k", 2]),
  ),
  events(
    "skipped causal write before any read",
    "causal-register",
    op(0, "write", ["k", 2]),
    op(0, "read", ["k", null], ["k", 2]),
  ),
  events(
    "wrong causal link",
    "causal-register",
    op(0, "read-init", ["k", null], ["k", 0]),
    op(0, "write", ["k", 1], ["k", 1], "ok", { position: 1, link: "init" }),
    op(0, "write", ["k", 2], ["k", 2], "ok", { position: 2, link: 7 }),
  ),
  events(
    "kafka transaction skips an offset",
    "kafka",
    send(1, 1, "b"),
    sendAll([0, "a"], [2, "c"]),
    poll([0, "a"], [1, "b"], [2, "c"]),
  ),
  events(
    "kafka transaction sends backward",
    "kafka",
    sendAll([1, "b"], [0, "a"]),
    poll([0, "a"], [1, "b"]),
  ),
  events(
    "kafka transaction polls its own send",
    "kafka",
    op(0, "txn", [["send", "k", "a"], ["poll"]], [
      ["send", "k", [0, "a"]],
      ["poll", { k: [[0, "a"]] }],
    ]),
  ),
  transactions(
    "reordered appends",
    "serializable",
    "append x 1, append x 2",
    "append x 3",
    "r x [2 1 3]",
  ),
  transactions("future read", "read-committed", "r x [1], append x 1"),
  transactions(
    "cyclic versions",
    "serializable",
    "r x 2, w x 1",
    "r x 1, w x 2",
  ),
  transactions(
    "missed own write",
    "strong-session-monotonic-atomic-view",
    "w x 1",
    "w x 2, r x 1",
  ),
  transactions(
    "observed transaction vanishes",
    "monotonic-atomic-view",
    "w x 1, w y 1",
    "r x 1, r y _",
  ),
  transactions("fractured read", "read-atomic", "w x 1, w y 1", "r y _, r x 1"),
  transactions(
    "causality violation",
    "causal-cerone",
    "w x 1",
    "r x 1, w y 1",
    "r y 1, r x _",
  ),
  transactions("read your writes", "read-your-writes", "0: w x 1", "0: r x _"),
  transactions(
    "monotonic reads",
    "monotonic-reads",
    "0: w x 1",
    "1: r x 1",
    "1: r x _",
  ),
  transactions(
    "session order",
    "PRAM",
    "1: w x 1",
    "1: w x 2",
    "2: r x 2",
    "2: r x 1",
  ),
  transactions("real-time order", "linearizable", "0: w x 1", "", "1: r x _"),
  transactions(
    "program order",
    "sequential",
    "0: w x 1",
    "1: w y 1",
    "0: r y _",
    "1: r x _",
  ),
  transactions(
    "long fork",
    "snapshot-isolation",
    "w x 1",
    "w y 1",
    "r x 1, r y _",
    "r x _, r y 1",
  ),
];
