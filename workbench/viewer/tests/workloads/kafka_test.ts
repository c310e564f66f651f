import assert from "node:assert/strict";
import { kafka } from "@glomers/solutions";
import { logsOf } from "../../workloads/kafka.ts";
import { compose } from "@glomers/analysis/diagnose";
import { checkKafka } from "@glomers/checkers/workloads";
import { forgetsMessages, node } from "@glomers/test-support/nodes";
import { type Event, history, op } from "@glomers/test-support/histories";
import { simulated } from "@glomers/test-support/runs";
import { loadWording, sized } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const flags = "-w kafka --node-count 2 --concurrency 2n --rate 100 " +
  `--time-limit ${sized({ quick: 2, full: 8 })} --latency 2 --seed broken`;

const logsFrom = (...events: readonly Event[]) => {
  const operations = history(...events);
  const { findings = [], evidence } = checkKafka(operations);
  return logsOf(compose({
    workload: "kafka",
    valid: false,
    findings,
    evidence,
    notes: [],
    figures: [],
    settings: [],
    history: operations,
    end: 0,
    nodes: ["n0"],
  }));
};

const send = (process: number, offset: number, message: number) =>
  op(process, "send", [["send", "k", message]], [
    ["send", "k", [offset, message]],
  ]);
const poll = (process: number, ...pairs: readonly [number, number][]) =>
  op(process, "poll", [["poll"]], [["poll", { k: pairs }]]);
const pairs = [[0, 10], [1, 11], [2, 12]] as const;
const sends = pairs.flatMap(([offset, message]) => send(0, offset, message));

const problemsOf = (...events: readonly Event[]) =>
  Object.fromEntries(
    logsFrom(...events)[0].rows.filter(({ wrong }) => wrong.length > 0)
      .map(({ offset, wrong }) => [offset, wrong.join("; ")]),
  );

Deno.test("logs: every lost message is marked, and the key with the most problems comes first", async () => {
  const { run, result } = await simulated(forgetsMessages, flags);
  assert.equal(result.workload.valid, false);
  const logs = logsOf(run);
  const counts = logs.map(({ wrong }) => wrong);
  assert.deepEqual(counts, counts.toSorted((a, b) => b - a));
  const lost = logs.flatMap(({ rows }) =>
    rows.filter(({ wrong }) =>
      wrong.some((problem) => problem.startsWith("lost"))
    )
  );
  const found = result.workload.anomalies?.find(({ type }) =>
    type === "lost-write"
  );
  assert.equal(lost.length, found?.count);
  assert.ok(lost.every(({ polls, sent }) => !polls[0] && sent !== undefined));
});

Deno.test("logs: a correct run has no problems, even with sparse offsets", async () => {
  const sparse = node((logs) => ({
    append: async (key, message) => 10 * await logs.append(key, message),
    async read(key, from) {
      const pairs = await logs.read(key, Math.ceil(from / 10));
      return pairs.map(([offset, message]) => [10 * offset, message]);
    },
  }));
  for (const program of [kafka, sparse]) {
    const { run, result } = await simulated(program, flags);
    assert.equal(result.workload.valid, true);
    const logs = logsOf(run);
    assert.ok(logs.length > 0);
    for (const { wrong, rows } of logs) {
      assert.equal(wrong, 0);
      const [, second] = rows;
      assert.ok(
        second === undefined || second.gap === (program === sparse ? 9 : 0),
      );
    }
    const rows = logs.flatMap(({ rows }) => rows);
    assert.ok(rows.some(({ commits }) => commits.length > 0));
    assert.ok(rows.some(({ reportedCommits }) => reportedCommits.length > 0));
  }
});

Deno.test("logs: rows are ordered by offset and record sends, polls and gaps", () => {
  const [{ rows }] = logsFrom(
    ...send(0, 7, 11),
    ...send(1, 2, 10),
    ...poll(1, [2, 10], [7, 11]),
  );
  assert.deepEqual(
    rows.map(({ offset, message, sent, polls, commits, gap }) => ({
      offset,
      message,
      sent,
      polls,
      commits,
      gap,
    })),
    [
      { offset: 2, message: 10, sent: 1, polls: [2], commits: [], gap: 2 },
      { offset: 7, message: 11, sent: 0, polls: [2], commits: [2], gap: 4 },
    ],
  );
});

/**
 * Asserts which offsets are marked as wrong and compares their captions with
 * the snapshot.
 */
async function assertWrong(
  t: Deno.TestContext,
  captions: Readonly<Record<number, string>>,
  offsets: readonly number[],
): Promise<void> {
  assert.deepEqual(Object.keys(captions).map(Number), offsets);
  await wording.assert(t, Object.values(captions).join("\n"));
}

Deno.test("logs: a message that a poll skipped is marked as lost", async (t) => {
  await assertWrong(t, problemsOf(...sends, ...poll(1, [0, 10], [2, 12])), [1]);
});

Deno.test("logs: an acknowledged last message that was never polled is marked", async (t) => {
  await assertWrong(t, problemsOf(...sends, ...poll(1, [0, 10], [1, 11])), [2]);
});

Deno.test("logs: two messages at one offset and one message at two offsets are marked", async (t) => {
  const ends = poll(1, [0, 10], [1, 13], [2, 12], [3, 11]);
  await assertWrong(t, problemsOf(...sends, ...send(2, 1, 13), ...ends), [
    1,
    3,
  ]);
});

Deno.test("logs: polled messages that were never sent or whose send failed are marked", async (t) => {
  const failed = op(
    2,
    "send",
    [["send", "k", 13]],
    [["send", "k", 13]],
    "fail",
  );
  await assertWrong(
    t,
    problemsOf(
      ...sends,
      ...failed,
      ...poll(1, ...pairs.map(([o, m]): [number, number] => [o, m]), [3, 13], [
        4,
        99,
      ]),
    ),
    [3, 4],
  );
});

Deno.test("logs: a message stored before its client's earlier message is marked", async (t) => {
  await assertWrong(
    t,
    problemsOf(
      ...send(0, 5, 10),
      ...send(0, 2, 11),
      ...poll(1, [2, 11], [5, 10]),
    ),
    [2],
  );
});

Deno.test("logs: a poll that moves backward is marked", async (t) => {
  const text = problemsOf(
    ...sends,
    ...poll(1, [0, 10], [1, 11], [2, 12]),
    ...poll(1, [1, 11]),
  );
  await wording.assert(t, text[1]);
});

Deno.test("logs: a run without messages has no logs", () => {
  assert.deepEqual(logsFrom(), []);
});
