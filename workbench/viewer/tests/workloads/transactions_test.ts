import assert from "node:assert/strict";
import {
  list,
  shortened,
  storiesOf,
} from "../../workloads/transactions/transactions.ts";
import { compose } from "@glomers/analysis/diagnose";
import { checkListAppend, checkRwRegister } from "@glomers/checkers/workloads";
import { oneRegister, torn } from "@glomers/test-support/nodes";
import { transactionHistory } from "@glomers/test-support/histories";
import { simulated } from "@glomers/test-support/runs";
import { sized } from "@glomers/test-support";

/**
 * Checks a history and returns each anomaly with its edges and its marked
 * micro-operations.
 */
function anomaliesOf(
  check: typeof checkListAppend,
  workload: string,
  text: string,
  model: string,
) {
  const history = transactionHistory(text);
  const result = check(history, { consistencyModels: [model] });
  const { findings = [], evidence } = result;
  const run = compose({
    workload,
    valid: false,
    findings,
    evidence,
    notes: [],
    figures: [],
    settings: [],
    history,
    nodes: [],
    end: 0,
  });
  return storiesOf(run).map(({ anomaly, transactions, edges }) => ({
    anomaly,
    edges: edges.map(({ kind }) => kind),
    atIssue: transactions.map(({ micros }) =>
      micros.filter(({ isAtIssue }) => isAtIssue).map(({ source }) => source)
    ),
  }));
}

const lists = (text: string, model: string) =>
  anomaliesOf(checkListAppend, "txn-list-append", text, model);
const registers = (text: string, model: string) =>
  anomaliesOf(checkRwRegister, "txn-rw-register", text, model);

Deno.test("transactions: a cycle marks only the micro-operations of its edges", () => {
  const [story] = lists(
    "append x 1, r z _, r y _\nappend z 7, append y 1, r x _",
    "serializable",
  );
  assert.deepEqual([story.anomaly, story.edges], ["G2-item", ["rw", "rw"]]);
  const [first, second] = story.atIssue;
  assert.equal(second.length, 2);
  assert.deepEqual(
    [...first, ...second].map(([f, key]) => `${f} ${key}`).toSorted(),
    ["append x", "append z", "r x", "r z"],
  );
});

Deno.test("transactions: a write cycle marks the conflicting writes", () => {
  const [story] = lists(
    "append x 1, append y 1\nappend x 2, append y 2\n\nr x [1 2], r y [2 1]",
    "read-uncommitted",
  );
  assert.deepEqual(story, {
    anomaly: "G0",
    edges: ["ww", "ww"],
    atIssue: [
      [["append", "x", 1], ["append", "y", 1]],
      [["append", "x", 2], ["append", "y", 2]],
    ],
  });
});

Deno.test("transactions: an aborted read marks the write and the read, in order of time", () => {
  assert.deepEqual(registers("fail: w x 1\nr y _, r x 1", "read-committed"), [{
    anomaly: "G1a",
    edges: [],
    atIssue: [[["w", "x", 1]], [["r", "x", 1]]],
  }]);
});

Deno.test("transactions: a lost update marks its reads and its writes", () => {
  const [story] = registers(
    "r x _, w x 1, r y _\nr x _, w x 2\n\nr x 2",
    "snapshot-isolation",
  );
  assert.equal(story.anomaly, "lost-update");
  assert.deepEqual(story.atIssue, [
    [["r", "x", null], ["w", "x", 1]],
    [["r", "x", null], ["w", "x", 2]],
  ]);
});

Deno.test("transactions: a fractured read marks the read that missed a value", () => {
  const [story] = lists(
    "append x 1, append y 1\n\nr x [1], r y _",
    "read-atomic",
  );
  assert.deepEqual(story, {
    anomaly: "fractured-read",
    edges: [],
    atIssue: [[["append", "y", 1]], [["r", "y", null]]],
  });
});

const flags = "--node-count 3 --concurrency 4n --seed a " +
  `--time-limit ${sized({ quick: 3, full: 8 })}`;

for (const workload of ["txn-list-append", "txn-rw-register"]) {
  Deno.test(`transactions: ${workload}: each anomaly of a broken node has reasons and marked micro-operations`, async () => {
    const { run, result } = await simulated(
      torn(),
      `-w ${workload} ${flags} --rate 100`,
    );
    assert.equal(result.workload.valid, false);
    const stories = storiesOf(run);
    assert.ok(stories.some(({ edges }) => edges.length > 0));
    assert.ok(stories.some(({ edges }) => edges.length === 0));
    for (const { anomaly, transactions, edges, why } of stories) {
      if (edges.length === 0) assert.ok(why);
      assert.ok(
        edges.every(({ why, from, to }) =>
          why.includes(transactions[from].name) &&
          why.includes(transactions[to].name)
        ),
      );
      const unmarked = transactions.filter(({ micros }) =>
        !micros.some(({ isAtIssue }) => isAtIssue)
      );
      // A transaction with only real-time or process edges has nothing to mark.
      if (!/realtime|process/.test(anomaly)) assert.deepEqual(unmarked, []);
    }
  });

  Deno.test(`transactions: ${workload}: a correct node has no anomalies to draw`, async () => {
    const { run, result } = await simulated(
      oneRegister(),
      `-w ${workload} ${flags} --rate 10`,
    );
    assert.equal(result.workload.valid, true, result.explanation.join());
    assert.deepEqual(storiesOf(run), []);
  });
}

Deno.test("transactions: a long list is shortened to its ends and the relevant elements", () => {
  const long = Array.from({ length: 30 }, (_, i) => i);
  assert.equal(list(long, [12]), "[0 … 12 … 26 27 28 29]");
  assert.equal(list([1, 2], []), "[1 2]");
});

Deno.test("transactions: shortening never omits a marked micro-operation", () => {
  const micros = Array.from({ length: 9 }, (_, i) => ({
    text: `${i}`,
    isAtIssue: i === 8,
  }));
  const { shown, omitted } = shortened(micros, 3);
  assert.deepEqual(shown.map(({ text }) => text), ["0", "1", "8"]);
  assert.equal(omitted, 6);
});
