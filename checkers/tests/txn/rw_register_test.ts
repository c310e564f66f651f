import assert from "node:assert/strict";
import { anomalyTypes } from "../../findings/result.ts";
import { type Op } from "../../history/history.ts";
import { checkRwRegister } from "../oracles/txn_checkers.ts";
import {
  type Event,
  history,
  op,
  transactionHistory,
} from "@glomers/test-support/histories";
import { describeFindings, findingTypes } from "@glomers/test-support/evidence";
import { loadWording } from "@glomers/test-support";

// cspell:ignore wcycle

const wording = loadWording(import.meta.url);

const check = (model: string, text: string) =>
  checkRwRegister(transactionHistory(text), { consistencyModels: [model] });

interface Example {
  readonly history: string;
  readonly anomalies: readonly string[];
  /** A model that the history violates, or "" if it is valid. */
  readonly breaks: string;
  /** A model that the history does not violate. */
  readonly keeps?: string;
  readonly not?: readonly string[];
}

const examples: Readonly<Record<string, Example>> = {
  "Adya's H_serial": {
    history: `
      w x 1, w y 1

      r x 1, w x 2

      r x 2, r y 1`,
    anomalies: [],
    breaks: "",
    keeps: "strict-serializable",
  },
  "Adya's H_wcycle, a write cycle": {
    history: `
      w x 1, r y 2, w y 3
      r x 1, w x 4, w y 2`,
    anomalies: ["G0"],
    breaks: "read-uncommitted",
    not: ["read-uncommitted"],
  },
  "a write cycle through three transactions": {
    history: `
      w x 1, r z 1, w z 2
      r x 1, w x 2, w y 1
      r y 1, w y 2, w z 1`,
    anomalies: ["G0"],
    breaks: "read-uncommitted",
  },
  "a write cycle revealed by a read between two writes": {
    history: `
      w x 1, w y 1, r y 2, w y 3
      r x 1, w x 2, w y 2`,
    anomalies: ["G0", "internal"],
    breaks: "read-uncommitted",
    not: ["read-uncommitted"],
  },
  "a write between two writes of another transaction": {
    history: `
      w x 1, r x 2, w x 3
      r x 1, w x 2`,
    anomalies: ["G0", "G1b"],
    breaks: "read-uncommitted",
    not: ["read-uncommitted"],
  },
  "a write between two writes, as in Maelstrom's issue 56": {
    history: `
      r x 1, w x 10, r x 3, w x 11
      w x 1, r x 1, r x 10, w x 2, w x 3, r x 3`,
    anomalies: ["G0"],
    breaks: "read-uncommitted",
  },
  "a write cycle through the intermediate writes of three transactions": {
    history: `
      w x 1, w x 10, r z 1, w z 2
      r x 1, w x 2, w y 1, w y 10
      r y 1, w y 2, w z 1, w z 10`,
    anomalies: ["G0"],
    breaks: "read-uncommitted",
  },
  "a write that follows only an intermediate write of another transaction": {
    history: `
      w x 1, w x 3
      r x 1, w x 2
      info: r x 2, w x 4, w x 5`,
    anomalies: ["G1b"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
  },
  "a write between two writes of a failed transaction": {
    history: `
      fail: w x 1, r x 2, w x 3
      r x 1, w x 2`,
    anomalies: ["G1a"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
  },
  "a write cycle of blind writes is undetectable": {
    // The history does not reveal the order of the two writes to y.
    history: `
      w x 1, w y 1
      w x 2, w y 2
      r x 2, r y 1`,
    anomalies: [],
    breaks: "",
    keeps: "read-uncommitted",
  },
  "an aborted read": {
    history: `
      fail: w x 1
      r x 1`,
    anomalies: ["G1a"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
    not: ["read-committed"],
  },
  "an intermediate read": {
    history: `
      w x 1, w x 2
      r x 1`,
    anomalies: ["G1b"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
  },
  "an intermediate read from an indeterminate transaction": {
    history: `
      info: w x 1, w x 2
      r x 1`,
    anomalies: ["G1b"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
  },
  "circular information flow": {
    history: `
      w x 1, r y 1
      w y 1, r x 1`,
    anomalies: ["G1c"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
    not: ["read-committed"],
  },
  "circular information flow through an indeterminate write": {
    history: `
      w x 1, r z 1
      r y 1, w z 1
      info: r x _, w y 1, w x 2
      r x 1, w y 3, r x 1`,
    anomalies: [],
    breaks: "",
    keeps: "read-uncommitted",
  },
  "a transaction that does not see its own write": {
    history: `
      r x 1, w x 2, r x 1
      w x 1`,
    anomalies: ["internal"],
    breaks: "read-atomic",
    keeps: "read-committed",
  },
  "a non-repeatable read of a missing key": {
    history: `
      r x _, r x 1
      w x 1`,
    anomalies: ["internal"],
    breaks: "read-atomic",
    keeps: "read-committed",
  },
  "a read of the transaction's own later write": {
    history: "r x 1, w x 1",
    anomalies: ["future-read"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
  },
  "a read of the transaction's own later intermediate write": {
    history: "r x 1, w x 1, w x 2",
    anomalies: ["future-read"],
    breaks: "read-committed",
    keeps: "read-uncommitted",
  },
  "a read of a value that was never written": {
    history: `
      w x 1
      r x 7`,
    anomalies: ["garbage-read"],
    breaks: "read-uncommitted",
    not: ["read-uncommitted"],
  },
  "a fractured read (read skew)": {
    history: `
      w y 1, w x 2
      r x _, r y 1`,
    anomalies: ["G-single-item"],
    breaks: "snapshot-isolation",
    keeps: "read-committed",
    not: ["consistent-view", "repeatable-read"],
  },
  "a fuzzy (non-repeatable) read": {
    history: `
      w x 1

      r x 1, r x 2
      r x 1, w x 2`,
    anomalies: ["G-single-item", "internal"],
    breaks: "consistent-view",
    keeps: "read-committed",
    not: ["consistent-view", "read-atomic", "repeatable-read"],
  },
  "read skew involving a version that the writer replaced": {
    history: `
      w y 1
      r y 1, w x 1, w y 2
      r x 1, r y 1`,
    anomalies: ["G-single-item"],
    breaks: "repeatable-read",
    keeps: "read-committed",
  },
  "a lost update": {
    history: `
      w x 0

      r x 0, w x 1
      r x 0, w x 2`,
    anomalies: ["lost-update", "G2-item"],
    breaks: "snapshot-isolation",
    keeps: "read-committed",
  },
  "write skew": {
    history: `
      r x _, w y 1
      r y _, w x 1`,
    anomalies: ["G2-item"],
    breaks: "serializable",
    keeps: "snapshot-isolation",
    not: ["repeatable-read"],
  },
  "long fork": {
    history: `
      w x 1
      w y 1
      r x 1, r y _
      r y 1, r x _`,
    anomalies: ["G-nonadjacent-item"],
    breaks: "snapshot-isolation",
    keeps: "consistent-view",
    not: ["repeatable-read", "snapshot-isolation"],
  },
  "cyclic versions": {
    history: `
      r x 1, w x 2
      r x 2, w x 1`,
    anomalies: ["cyclic-versions", "G1c"],
    breaks: "read-uncommitted",
  },
  "a stale read": {
    history: `
      w x 1

      r x _`,
    anomalies: ["G-single-item-realtime"],
    breaks: "strict-serializable",
    keeps: "strong-session-serializable",
    not: ["strong-snapshot-isolation"],
  },
  "a stale read by the same client": {
    history: `
      0: w x 1
      0: r x _`,
    anomalies: ["G-single-item-process"],
    breaks: "strong-session-serializable",
    keeps: "serializable",
    not: ["strong-session-snapshot-isolation"],
  },
  "a read of a value that is written only later": {
    history: `
      r x 1

      w x 1`,
    anomalies: ["G1c-realtime"],
    breaks: "strong-read-committed",
    keeps: "strong-session-serializable",
  },
  "an update of a value that is written only later": {
    history: `
      r x 1, w x 2

      w x 1`,
    anomalies: ["G0-realtime"],
    breaks: "strong-read-uncommitted",
    keeps: "strong-session-serializable",
  },
  "an indeterminate write that takes effect late": {
    history: `
      info: w x 1

      r x _

      r x 1`,
    anomalies: [],
    breaks: "",
    keeps: "strict-serializable",
  },
  "an indeterminate write that appears and then disappears": {
    history: `
      info: w x 1

      r x 1

      r x _`,
    anomalies: ["G-single-item-realtime"],
    breaks: "strict-serializable",
    keeps: "serializable",
  },
};

for (const [name, example] of Object.entries(examples)) {
  const { history, anomalies, breaks, keeps, not } = example;
  Deno.test(`rw-register: ${name}: ${anomalies.join(", ") || "valid"}`, async (t) => {
    if (breaks !== "") {
      const result = check(breaks, history);
      assert.equal(result.valid, false);
      for (const anomaly of anomalies) {
        const stronger = check("strict-serializable", history);
        const found = [result, stronger].flatMap((r) =>
          r.details?.anomalyTypes
        );
        assert.ok(found.includes(anomaly), `${anomaly} is not in ${found}`);
      }
      if (not) assert.deepEqual(result.details?.not, not);
      await wording.assert(
        t,
        describeFindings(result, transactionHistory(history)),
      );
    }
    if (keeps) {
      const result = check(keeps, history);
      assert.notEqual(result.valid, false, result.explanation?.join("\n"));
    }
  });
}

Deno.test("rw-register: the result notes that Maelstrom misses write cycles through intermediate writes", async (t) => {
  const dirty = check(
    "read-uncommitted",
    `
    w x 1, r x 2, w x 3
    r x 1, w x 2`,
  );
  assert.equal(dirty.valid, false);
  assert.equal(dirty.asMaelstrom?.valid, true);
  await wording.assert(t, dirty.asMaelstrom?.ignores.join("\n"));
  await wording.assert(t, dirty.explanation?.[0]);
  const also = check(
    "read-uncommitted",
    `
    w x 1, r x 2, w x 3, w y 1, r z 2, w z 3
    r x 1, w x 2, r y 1, w y 2, w z 2`,
  );
  assert.equal(also.valid, false);
  assert.equal(also.asMaelstrom, undefined);
});

Deno.test("rw-register: a cycle is a chain of transactions, each with a reason", async (t) => {
  const result = check(
    "read-committed",
    `
    w x 1, r y 1
    w y 1, r x 1`,
  );
  assert.deepEqual(result.findings?.[0].operations, [2, 3]);
  await wording.assert(t, result.explanation?.join("\n"));
});

Deno.test("rw-register: the verdict is unknown if no transaction depends on another", () => {
  assert.equal(check("read-uncommitted", "w x 1").valid, "unknown");
});

Deno.test("rw-register: a transaction may restore a value that it overwrote", () => {
  const history = "w x 1, r x 1, w x 2, w x 1\nr x 1";
  assert.equal(check("strict-serializable", history).valid, true);
});

Deno.test("rw-register: a history that cannot be checked is unknown, with a reason", async (t) => {
  for (
    const history of [
      "w x 1\nw x 1\nr x 1",
      "info: w x 1\nw x 1\nr x 1",
      "fail: w x 1\nw x 1\nr x 1",
      "w x 1, w x 2\nw x 1\nr x 1",
      "w x 1\nappend x 2",
    ]
  ) {
    const result = check("serializable", history);
    assert.equal(result.valid, "unknown");
    await wording.assert(t, result.explanation?.join());
  }
});

Deno.test("rw-register: keys and values may be any JSON", () => {
  const value: unknown = { a: [1n << 70n, "1"], b: null };
  const same: unknown = { b: null, a: [1n << 70n, "1"] };
  const [begin, end] = transactionHistory("w x 1");
  const history = [
    { ...begin, value: [["w", "k", value]] },
    { ...end, value: [["w", "k", value]] },
    { ...begin, index: 2, value: [["r", "k", null]] },
    { ...end, index: 3, value: [["r", "k", same]] },
  ];
  const options = { consistencyModels: ["strict-serializable"] };
  assert.equal(checkRwRegister(history, options).valid, true);
  // If the write fails, reading an equal value is an aborted read.
  history[1] = { ...history[1], type: "fail" };
  assert.equal(checkRwRegister(history, options).valid, false);
  const other: unknown = { b: null, a: [1n << 70n, 1] };
  history[3] = { ...end, index: 3, value: [["r", "k", other]] };
  assert.deepEqual(
    checkRwRegister(history, options).details?.anomalyTypes,
    ["garbage-read", "empty-transaction-graph"],
  );
});

Deno.test("rw-register: a stale read is reported as a two-transaction cycle before any longer cycle", () => {
  const result = check(
    "strict-serializable",
    `
    w x 1

    r x 1, w x 2, w y 1

    r y 1, w z 1

    r z 1, r x 1`,
  );
  assert.deepEqual(findingTypes(result), [
    "G-single-item-realtime",
    "G-single-item",
  ]);
  assert.equal(result.findings?.[0].operations.length, 2);
});

Deno.test("rw-register: an invalid result lists only the anomalies that it explains", () => {
  const result = checkRwRegister(
    transactionHistory("fail: w x 1\nr x 1"),
    { consistencyModels: ["read-committed"] },
  );
  assert.deepEqual(anomalyTypes(result), ["G1a"]);
});

// The following tests use the default consistency model.

const txn = (process: number, mops: unknown[], type: Op["type"] = "ok") =>
  op(process, "txn", mops, mops, type);
const checkAll = (...events: Event[]) =>
  checkRwRegister(history(...events), { consistencyModels: [] });

Deno.test("rw-register: a serial execution is valid", () => {
  const result = checkAll(
    ...txn(0, [["r", 1, null], ["w", 1, 1], ["r", 1, 1]]),
    ...txn(1, [["r", 1, 1], ["w", 1, 2], ["w", 1, 3]]),
    ...txn(0, [["r", 1, 3], ["r", 2, null]]),
  );
  assert.equal(result.valid, true, result.explanation?.join());
});

for (
  const [anomaly, events] of Object.entries({
    "internal": [...txn(0, [["w", 1, 1], ["r", 1, 2]])],
    "G1a": [...txn(0, [["w", 1, 1]], "fail"), ...txn(1, [["r", 1, 1]])],
    "G1b": [...txn(0, [["w", 1, 1], ["w", 1, 2]]), ...txn(1, [["r", 1, 1]])],
    "G1c": [
      ...txn(0, [["w", 1, 1], ["r", 2, 1]]),
      ...txn(1, [["w", 2, 1], ["r", 1, 1]]),
    ],
    "G0": [
      // The second transaction follows the first on key 1 but precedes it on
      // key 2.
      ...txn(0, [["w", 1, 1], ["r", 2, 1], ["w", 2, 2]]),
      ...txn(1, [["r", 1, 1], ["w", 1, 2], ["w", 2, 1]]),
    ],
  })
) {
  Deno.test(`rw-register: ${anomaly} is found`, () => {
    const result = checkAll(...events);
    assert.equal(result.valid, false);
    assert.ok((result.details?.anomalyTypes as string[]).includes(anomaly));
  });
}
