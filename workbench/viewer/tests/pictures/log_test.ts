/** Tests the data of the log picture. */
import assert from "node:assert/strict";
import {
  eachItsOwn as ownLogs,
  oneLogOfAll as sharedLog,
  oneNodeForAll as oneLeader,
} from "@glomers/lessons/programs";
import { kafka, linKv } from "@glomers/solutions";
import { type Program } from "@glomers/maelstrom";
import { frameOf, type LogFrame } from "../../pictures/log/frame.ts";
import { findClashes } from "../../pictures/log/kafka_callout.ts";
import { type LogsNow } from "../../pictures/log/logs_now.ts";
import { logSourceOf } from "../../pictures/log/source.ts";
import { ClusterStates } from "../../ring/state.ts";
import { composeUndiagnosed } from "@glomers/analysis/diagnose";
import { type Fault, type RunDocument } from "@glomers/analysis";
import { type LogChange, type LogRecord } from "@glomers/cluster";
import { simulated } from "@glomers/test-support/runs";

/** Returns a run of five nodes that consists only of logs and faults. */
function runOf(
  logs: readonly LogRecord[],
  faults: readonly Fault[] = [],
  count = 5,
): RunDocument {
  const run = composeUndiagnosed({
    workload: "lin-kv",
    valid: true,
    findings: [],
    notes: [],
    figures: [],
    settings: [],
    nodes: Array.from({ length: count }, (_, i) => `n${i}`),
    history: [],
    logs,
    end: 100,
  });
  return { ...run, faults };
}

/** Returns a change that sets a log. `terms` has one digit per entry. */
function change(
  time: number,
  node: string,
  terms: string,
  more: Partial<LogChange> = {},
): LogChange {
  const entries = [...terms].map((term) => (
    { term: Number(term), label: term, text: term }
  ));
  return { time, node, first: 1, from: 1, entries, commit: 0, ...more };
}

function logsAt(run: RunDocument, time = Infinity): LogsNow {
  const source = logSourceOf(run);
  assert.ok(source);
  return source(time);
}

function frameAt(run: RunDocument, time: number): LogFrame {
  const capacity = { columns: 5, rows: 5 };
  return frameOf(logsAt(run, time), ClusterStates.of(run).at(time), capacity);
}

const SYMBOLS = {
  settled: "#",
  pending: "?",
  wrong: "x",
  empty: ".",
  compacted: "=",
};

/** Returns each row as text, with `!` for the cell of the callout. */
const drawn = ({ rows }: LogFrame): string[] =>
  rows.map(({ node, cells, isAfterPartition }) => {
    const symbols = cells.map(({ state, isMarked }) =>
      isMarked ? "!" : SYMBOLS[state]
    );
    return `${isAfterPartition ? "| " : ""}${node} ${symbols.join("")}`;
  });

const leader = (term: number, commit: number) => (
  { role: "leader", term, commit }
);

Deno.test("log picture: an old leader's entry diverges behind a partition", () => {
  const others = ["n1", "n2", "n3", "n4"];
  const partition: Fault = {
    kind: "partition",
    f: "start-partition",
    index: 0,
    start: 1,
    nodes: ["n0", ...others],
    unheard: {
      n0: others,
      ...Object.fromEntries(others.map((node) => [node, ["n0"]])),
    },
    label: "",
  };
  const run = runOf([
    change(0, "n0", "111", leader(1, 2)),
    change(2, "n1", "11222", leader(2, 4)),
    change(2, "n2", "1122"),
    change(2, "n3", "112"),
  ], [partition]);
  assert.deepEqual(drawn(frameAt(run, 0)).at(0), "n0 ##?..");
  const frame = frameAt(run, 2);
  assert.deepEqual(drawn(frame), [
    "n0 ##!..",
    "| n1 ####?",
    "n2 ####.",
    "n3 ###..",
    "n4 .....",
  ]);
  assert.deepEqual(frame.terms, [{ term: 1, length: 2 }, {
    term: 2,
    length: 3,
  }]);
  const { commit, logs } = logsAt(run);
  assert.equal(commit, 4);
  assert.deepEqual(logs.map(({ isLeader }) => isLeader).slice(0, 2), [
    false,
    true,
  ]);
});

Deno.test("log picture: a committed entry is lost once no node has it", () => {
  const run = runOf([
    change(0, "n0", "12", leader(4, 2)),
    change(1, "n4", "13", leader(5, 1)),
    change(2, "n0", "13"),
  ]);
  assert.equal(logsAt(run, 0).callout, undefined);
  assert.equal(logsAt(run, 1).callout?.type, "diverged");
  const { type, node, position } = logsAt(run, 2).callout ?? {};
  assert.deepEqual([type, node, position], ["lost", "n0", 2]);
});

Deno.test("log picture: an entry in a snapshot is not lost", () => {
  const run = runOf([
    change(0, "n0", "111", leader(1, 3)),
    change(1, "n0", "", { ...leader(1, 3), first: 3, from: 4 }),
  ]);
  assert.equal(drawn(frameAt(run, 1))[0], "n0 ==#..");
});

Deno.test("log picture: the frame follows the divergence in a large cluster", () => {
  const long = "1".repeat(500);
  const run = runOf(
    [
      change(0, "n20", long + "2".repeat(500), leader(2, 0)),
      change(1, "n24", long + "1"),
    ],
    [],
    25,
  );
  assert.equal(frameAt(run, 0).columns.at(-1)?.name, "1000");
  const frame = frameAt(run, 1);
  assert.deepEqual(drawn(frame).slice(-2), ["n20 ?????", "n24 ??!.."]);
  assert.equal(frame.columns[2].name, "501");
  assert.equal(frame.omitted, 20);
});

Deno.test("log picture: a lin-kv run that reveals no log has no picture", () => {
  assert.equal(logSourceOf(runOf([])), undefined);
});

Deno.test("log picture: lin_kv.ts loses no entry under partitions and kills", async () => {
  const { run } = await simulated(
    linKv,
    "-w lin-kv --node-count 3 --concurrency 2n --rate 20 --time-limit 10 " +
      "--nemesis partition,kill --nemesis-interval 2 --disk --seed log/1",
  );
  const source = logSourceOf(run);
  assert.ok(source);
  for (const { time } of run.logs ?? []) {
    assert.notEqual(source(time).callout?.type, "lost");
  }
  assert.ok((source(run.duration).commit ?? 0) > 10);
});

Deno.test("log picture: a repeated message is marked at its higher offset", () => {
  const entry = { label: "7", text: "7" };
  const clashes = findClashes([
    { node: "n2", position: 7, entry, time: 1 },
    { node: "n1", position: 6, entry, time: 2 },
  ]);
  assert.deepEqual(clashes.map(({ later }) => later.position), [7]);
});

const KAFKA = "-w kafka --node-count 3 --latency 10";

const kafkaCases: readonly (readonly [Program, string, string, unknown[]])[] = [
  [
    ownLogs,
    "two nodes assign the same offset",
    "--rate 10 --time-limit 5 --seed log/1",
    ["conflict", 0],
  ],
  [
    oneLeader,
    "a restarted leader reuses an offset",
    "--rate 20 --time-limit 10 --nemesis kill --nemesis-interval 3 --seed log/2",
    ["conflict", 0],
  ],
  [
    sharedLog,
    "a message is appended twice",
    "--rate 20 --time-limit 10 --p-duplicate 0.05 --seed log/3",
    ["duplicate", 2],
  ],
];

for (const [program, name, flags, expected] of kafkaCases) {
  Deno.test(`log picture: replies show that ${name}`, async () => {
    const { run } = await simulated(program, `${KAFKA} ${flags}`);
    assert.equal(logsAt(run, 0).callout, undefined);
    const { callout } = logsAt(run);
    assert.deepEqual([callout?.type, callout?.position], expected);
    // A node may only have forwarded the reply.
    assert.doesNotMatch(
      `${callout?.title} ${callout?.text}`,
      /\b(has|had|logs)\b/,
    );
  });
}

Deno.test("log picture: a skipped Kafka message is marked", async () => {
  const skipsOffset1: Program = (node) => {
    const logs = new Map<string, unknown[]>();
    node.serve("kafka", {
      send: ({ key, msg }) => (
        { type: "send_ok", offset: logs.getOrInsert(key, []).push(msg) - 1 }
      ),
      poll: ({ offsets }) => {
        const pages = Object.entries(offsets).map(([key, from]) => [
          key,
          [...(logs.get(key) ?? []).entries()]
            .filter(([offset]) => offset >= from && offset !== 1),
        ]);
        return { type: "poll_ok", msgs: Object.fromEntries(pages) };
      },
      commit_offsets: () => ({ type: "commit_offsets_ok" }),
      list_committed_offsets: () => (
        { type: "list_committed_offsets_ok", offsets: {} }
      ),
    });
  };
  const { run } = await simulated(
    skipsOffset1,
    "-w kafka --node-count 1 --rate 20 --time-limit 3 --seed log/1",
  );
  const skips = run.findings.filter(({ type }) => /skip|lost-write/.test(type));
  assert.ok(skips.length > 0);
  for (const finding of skips) {
    const { callout } = logSourceOf(run, finding)?.(Infinity) ?? {};
    assert.deepEqual([callout?.type, callout?.position], ["finding", 1]);
  }
});

Deno.test("log picture: kafka.ts reveals identical copies of a key", async () => {
  const { run } = await simulated(
    kafka,
    `${KAFKA} --rate 20 --time-limit 3 --seed log/1`,
  );
  const { logs, callout } = logsAt(run);
  assert.equal(callout, undefined);
  assert.ok(logs[0].end > 0 && logs.every(({ end }) => end === logs[0].end));
  // A node stores a message before any of its replies contains that message.
  const total = (run: RunDocument) =>
    logsAt(run, 1500).logs.reduce((sum, { end }) => sum + end, 0);
  assert.ok(total(run) > total({ ...run, logs: undefined }));
});
