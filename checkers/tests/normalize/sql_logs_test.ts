/** Tests of the logs that clients of SQL databases write. */
import assert from "node:assert/strict";
import { jsonLines, verdictOn } from "@glomers/test-support/histories";

const txn = (type: string, step: unknown[], completed = step): object[] => [
  { type: "invoke", process: 0, f: "txn", value: [step] },
  { type, process: 0, f: "txn", value: [completed] },
];
const write = ["w", "x", 1];
const read = txn("ok", ["r", "x", null], ["r", "x", 1]);
const rows = (...records: object[]): object[] =>
  records.map((record, i) => ({
    client: 0,
    key: "x",
    start: 2 * i + 1,
    end: 2 * i + 2,
    ...record,
  }));

const cases = [
  ["a retry", "rw-register", true, [
    ...txn("fail", write),
    ...txn("ok", write),
    ...read,
  ]],
  ["two failed attempts", "rw-register", false, [
    ...txn("fail", write),
    ...txn("fail", write),
    ...read,
  ]],
  ["a computed write", "rw-register", true, [
    ...txn("info", ["w", "x", null], write),
    ...read,
  ]],
  [
    "statements",
    "rw-register",
    "refused",
    rows({ f: "write", value: 1, txn_id: 1 }, {
      f: "read",
      value: 1,
      txn_id: 1,
    }),
  ],
  [
    "no values",
    "kv",
    "unknown",
    rows({ f: "put", value: "" }, { f: "get", value: "" }),
  ],
  [
    "a bare error code",
    "cas-register",
    false,
    rows({ f: "write", value: 1 }, {
      f: "cas",
      value: [1, 2],
      type: "fail",
      error: 22,
    }),
  ],
] as const;

for (const [name, model, expected, records] of cases) {
  Deno.test(`SQL logs: ${name}`, async () => {
    const { valid, report } = await verdictOn(jsonLines(records), model);
    assert.equal(valid, expected, report);
  });
}

Deno.test("SQL logs: grouped statements lose an update only if both commit", async () => {
  for (const [ending, expected] of [["commit", false], ["rollback", true]]) {
    const log = jsonLines(rows(
      { tx: 1, f: "read", value: null },
      { tx: 1, f: "read", value: null, client: 1 },
      { tx: 1, f: "write", value: 1 },
      { tx: 1, f: "write", value: 2, client: 1 },
      { tx: 1, f: "commit" },
      { tx: 1, f: ending, client: 1 },
      { tx: 2, f: "read", value: 1 },
      { tx: 2, f: "commit" },
    ));
    const { valid, report } = await verdictOn(log, "rw-register", {
      map: ["transaction=tx"],
    });
    assert.equal(valid, expected, report);
  }
});
