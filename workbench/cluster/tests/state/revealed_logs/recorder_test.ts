/** Tests the recording of the logs that nodes reveal. */
import assert from "node:assert/strict";
import {
  type LogChange,
  type LogRecord,
  parseLogRecord,
} from "../../../state/revealed_logs/log_records.ts";
import { describeCommand } from "../../../state/revealed_logs/entries.ts";
import { LogRecorder } from "../../../state/revealed_logs/recorder.ts";

/** Returns a recorded node. `step` returns the records of one event. */
function recordedNode(maxSize?: number) {
  const records: LogRecord[] = [];
  const recorder = new LogRecorder(() => 0, (r) => records.push(r), maxSize);
  const observer = recorder.observe("n0", {
    revealed() {},
    acted() {},
    killed() {},
  });
  function step(): LogRecord[] {
    observer.acted();
    recorder.check();
    return records.splice(0);
  }
  return { observer, step };
}

/** Returns each change as its starting index followed by its labels. */
const edits = (records: readonly LogRecord[]) =>
  (records as LogChange[]).map(({ from, entries }) => [
    from,
    ...entries.map(({ label }) => label),
  ]);

const entry = (command: unknown, term = 1) => ({ term, command });

Deno.test("log recorder: a record contains only the changed entries", () => {
  const { observer, step } = recordedNode();
  const state = { entries: [entry("a"), entry("b")], commit: 0, first: 1 };
  observer.revealed("log", state);
  assert.deepEqual(edits(step()), [[1, "a", "b"]]);
  assert.deepEqual(step(), []);
  state.entries.push(entry("c"));
  assert.deepEqual(edits(step()), [[3, "c"]]);
  state.commit = 1;
  assert.deepEqual(edits(step()), [[4]]);
  state.entries[1] = entry("x", 2);
  assert.deepEqual(edits(step()), [[2, "x", "c"]]);
  state.entries.pop();
  assert.deepEqual(edits(step()), [[3]]);
  state.entries.shift();
  state.first = 2;
  assert.deepEqual(edits(step()), [[3]]);
});

Deno.test("log recorder: a getter that copies the entries causes no records", () => {
  const { observer, step } = recordedNode();
  observer.revealed("log", {
    get entries() {
      return [entry({ type: "read" })];
    },
  });
  assert.equal(step().length, 1);
  assert.deepEqual(step(), []);
});

Deno.test("log recorder: a restart clears the logs of all Kafka keys", () => {
  const { observer, step } = recordedNode();
  const machine = { position: 1 };
  observer.revealed("kafka", { logs: new Map([["k", [7, 8]]]), machine });
  assert.deepEqual(edits(step()), [[0, "7", "8"]]);
  observer.killed();
  observer.revealed("kafka", { logs: new Map(), machine });
  assert.deepEqual(edits(step()), [[0]]);
});

Deno.test("log recorder: a malformed log ends the recording, not the run", () => {
  const cyclic: Record<string, unknown> = {};
  cyclic.self = cyclic;
  const states = [
    {},
    { entries: [7] },
    { entries: [], commit: -1 },
    { entries: [{ term: "1" }] },
    { entries: [entry(cyclic)] },
  ];
  for (const state of states) {
    const { observer, step } = recordedNode();
    observer.revealed("log", state);
    assert.deepEqual(step().map((record) => "stopped" in record), [true]);
    assert.deepEqual(step(), []);
  }
});

Deno.test("log recorder: the size of a recording is limited", () => {
  const { observer, step } = recordedNode(3);
  const entries = [entry("a")];
  observer.revealed("log", { entries });
  assert.deepEqual(edits(step()), [[1, "a"]]);
  entries.push(entry("b"));
  assert.deepEqual(step().map((record) => "stopped" in record), [true]);
});

Deno.test("log recorder: commands are abbreviated", () => {
  const labels: readonly (readonly [unknown, string])[] = [
    [undefined, "no-op"],
    [{ type: "write", key: 0, value: 3 }, "3"],
    [{ id: 1, request: { type: "cas", key: 0, from: 3, to: 4 } }, "3→4"],
    [{ writes: [[1, ["cas", 0, 1, 2]]] }, "1→2"],
    [{ writes: [[1, []], [2, []]] }, "2 ops"],
    ["😀😀😀😀😀😀", "😀😀😀😀…"],
  ];
  for (const [command, label] of labels) {
    assert.equal(describeCommand({ command }).label, label);
  }
});

Deno.test("log records: damaged lines are rejected", () => {
  const record = { time: 1.5, node: "n0", first: 1, from: 1, entries: [] };
  assert.deepEqual(parseLogRecord(JSON.stringify(record)), record);
  const damaged = JSON.stringify({ ...record, entries: [null] });
  for (const line of ["null", "7", '{"time":1', '{"time":1}', damaged]) {
    assert.equal(parseLogRecord(line), undefined);
  }
});
