import assert from "node:assert/strict";
import { Recorded } from "../../ring/recorded.ts";
import {
  faultOf,
  lostValueRun,
  operationOf,
  runOf,
} from "@glomers/test-support/runs";

/**
 * Describes each visible message by its sender, receiver, token and whether it
 * is lost.
 */
const seen = (time: number, subject?: unknown) =>
  Recorded.of(lostValueRun()).at(time, subject).messages.map((
    { from, to, token = "a dot", lost },
  ) => `${from} ${to} ${token}${lost === undefined ? "" : " lost"}`);

const rims = (time: number, subject?: unknown) =>
  Recorded.of(lostValueRun()).at(time, subject).nodes.map(({ rim }) => rim);

Deno.test("recorded: a value travels from its client until it arrives or is lost", () => {
  assert.deepEqual(seen(90), []);
  assert.deepEqual(seen(96), ["c0 n0 7"]);
  assert.deepEqual(seen(105), ["n0 n1 7", "n0 n2 7"]);
  assert.deepEqual(seen(115), ["n0 n1 7", "n0 n2 7 lost"]);
  assert.deepEqual(seen(200), []);
});

Deno.test("recorded: a rim shows the values that a node has and those that it missed", () => {
  assert.deepEqual(rims(90), [["none"], ["none"], ["none"]]);
  assert.deepEqual(rims(105), [["has"], ["none"], ["none"]]);
  assert.deepEqual(rims(130), [["has"], ["has"], ["lacks"]]);
});

Deno.test("recorded: a link is partitioned for as long as the fault lasts", () => {
  const cuts = (time: number) =>
    Recorded.of(lostValueRun()).at(time, 7).links.filter(({ cut }) => cut)
      .map(({ between, isAside }) => [...between, isAside]);
  assert.deepEqual([0, 100, 500].map(cuts), [[], [["n0", "n2", false]], []]);
});

Deno.test("recorded: messages have no token when a different value is followed", () => {
  const run = lostValueRun();
  const [first, ...rest] = run.operations;
  const other = { ...first, index: 20, completed: 21, value: 8 };
  const both = { ...run, operations: [first, other, ...rest] };
  const { messages } = Recorded.of(both).at(105, 8);
  assert.deepEqual(messages.map(({ token }) => token), [undefined, undefined]);
});

Deno.test("recorded: in a large cluster, only links with messages in flight are drawn", () => {
  const nodes = Array.from({ length: 12 }, (_, i) => `n${i}`);
  const run = runOf({
    nodes,
    workload: "kafka",
    rows: [{ from: "n1", to: "n2", sent: 0, ended: 10 }],
  });
  const links = (time: number) =>
    Recorded.of(run).at(time).links.map(({ between }) => between);
  assert.deepEqual([5, 50].map(links), [[["n1", "n2"]], []]);
});

Deno.test("recorded: a restarted node lacks a value until it receives the value again", () => {
  const run = lostValueRun();
  const body = { message: 7 };
  const { messages } = runOf({
    rows: [
      { from: "c0", to: "n0", sent: 100, ended: 100, body },
      { from: "n0", to: "n1", sent: 100, ended: 120, body },
      { from: "n0", to: "n1", sent: 900, ended: 920, body },
    ],
  });
  const kill = faultOf({ kind: "kill", start: 300, end: 600, nodes: ["n1"] });
  const again = { ...run, messages, faults: [kill] };
  const n1 = (time: number) => {
    const [, { is, rim }] = Recorded.of(again).at(time).nodes;
    return `${is} ${rim}`;
  };
  assert.deepEqual([200, 700, 950].map(n1), ["up has", "up lacks", "up has"]);
  assert.match(n1(400), /^down/);
  const [resent] = Recorded.of(again).at(910).messages;
  assert.equal(resent.token, "7");
});

Deno.test("recorded: with a single node, a request is shown before its reply", () => {
  const alone = Recorded.of(runOf({
    nodes: ["n0"],
    rows: [
      { from: "c1", to: "n0", sent: 0, ended: 0, body: { echo: "hi" } },
      { from: "n0", to: "c1", sent: 0, ended: 0, body: { echo: "hi" } },
    ],
  }));
  const seen = (time: number) =>
    alone.at(time).messages.map(({ from, to, token }) =>
      `${from} ${to} ${token}`
    );
  assert.deepEqual(seen(alone.flight / 2), ["clients n0 hi"]);
  assert.deepEqual(seen(alone.flight * 1.5), ["n0 clients hi"]);
});

Deno.test("recorded: in workloads without rims, a badge shows each node's last value", () => {
  for (
    const [workload, fields] of Object.entries({
      "echo": { value: "Please echo 7" },
      "unique-ids": { result: 7 },
      "kafka": { value: [["send", "9", 7]] },
      "lin-kv": { result: [0, 7] },
    })
  ) {
    const operations = [
      operationOf({ node: "n1", start: 10, end: 20, ...fields }),
    ];
    const recorded = Recorded.of(runOf({ workload, operations }));
    const badges = (time: number) =>
      recorded.at(time).nodes.map(({ badge }) => badge?.token ?? "");
    assert.deepEqual([5, 20].map(badges), [["", ""], ["", "7"]], workload);
  }
});

Deno.test("recorded: a transaction's write travels as a token", () => {
  const body = { writes: [[1, 7]] };
  const run = runOf({
    workload: "txn-rw-register",
    rows: [{ from: "n0", to: "n1", sent: 0, ended: 10, body }],
  });
  assert.equal(Recorded.of(run).at(5).messages[0].token, "7");
});
