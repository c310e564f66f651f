/** Tests of the errors, endings and savepoints in logs of SQL statements. */
import assert from "node:assert/strict";
import { jsonLines, verdictOn } from "@glomers/test-support/histories";

/** Returns the verdicts if a later read sees the write of 2, and if it does not. */
async function verdicts(
  rows: readonly object[],
  map: readonly string[] = [],
  key: unknown = "x",
): Promise<unknown[]> {
  const results: unknown[] = [];
  for (const value of [2, 1]) {
    const log = [
      { txn: 1, op: "UPSERT", key, value: 1 },
      { txn: 1, op: "COMMIT" },
      { op: "BEGIN" },
      { op: "UPSERT", key, value: 2 },
      ...rows,
      { session: 2, txn: 3, op: "SELECT", key, value },
      { session: 2, txn: 3, op: "COMMIT" },
    ].map((row, i) => ({
      session: 1,
      txn: 2,
      start: 2 * i + 1,
      end: 2 * i + 2,
      status: "ok",
      ...row,
    }));
    const { valid } = await verdictOn(jsonLines(log), "rw-register", {
      map: ["transaction=txn", ...map],
    });
    results.push(valid);
  }
  return results;
}

const commit = { op: "COMMIT" };
const write = { op: "UPSERT", key: "y", value: 9 };
const failed = (error: string): object => ({
  ...write,
  status: "error",
  error,
});
const lockTimeout = {
  ...failed("Lock wait timeout exceeded"),
  errno: 1205,
  sqlstate: "40001",
};

/** The verdicts if each read is right in one database and wrong in another. */
const EITHER = ["unknown", "unknown"];

for (
  const [name, rows, expected] of [
    ["a lock timeout and COMMIT", [lockTimeout, commit], EITHER],
    ["a repeated statement", [lockTimeout, write, commit], EITHER],
    ["Oracle's deadlock", [
      failed("SQLException: ORA-00060: deadlock detected"),
      commit,
    ], [true, false]],
    ["an abort and COMMIT", [failed("40001"), commit], EITHER],
    ["a write after an abort", [failed("40001"), write, commit], EITHER],
    ["an unknown error", [failed("too long"), commit], EITHER],
    [
      "an unknown code",
      [{ ...failed("ORA-01438"), status: undefined }, commit],
      EITHER,
    ],
    ["ROLLBACK", [failed("timeout"), { op: "ROLLBACK" }], [false, true]],
    ["an abort without an ending", [failed("40P01")], [false, true]],
    ["the status aborted", [{ ...write, status: "aborted" }], [false, true]],
    ["an error without an ending", [failed("23000")], [true, true]],
    ["a name in an error", [failed("table deadlocks is full")], [true, true]],
    ["a read that may have found nothing", [{
      op: "SELECT",
      key: "x",
      status: "error",
      error: "no rows",
    }, commit], ["refused", "refused"]],
  ] as const
) {
  Deno.test(`the log decides a transaction's outcome: ${name}`, async () => {
    assert.deepEqual(await verdicts(rows), expected);
  });
}

Deno.test("an entry gives the outcome of a COMMIT after an error", async () => {
  const rows = [failed("40001"), commit];
  for (const meaning of ["ok", "fail", "info"]) {
    assert.deepEqual(await verdicts(rows, [`transaction.error=${meaning}`]), [
      meaning !== "fail",
      meaning !== "ok",
    ]);
  }
});

Deno.test("savepoints work with any name and any kind of key", async () => {
  for (
    const [name, other] of [
      ["savepoint_1", "savepoint1"],
      ["savepoint", "save_point"],
      ['"my A"', '"my a"'],
      ["`a b`", "b"],
      ["_", "__"],
    ]
  ) {
    for (const key of [0, ["eu", 7], { id: 7 }]) {
      const rows = [
        { op: `SAVEPOINT ${name}` },
        { op: "UPSERT", key, value: 3 },
        { op: `SAVEPOINT ${other}` },
        { op: "SELECT", key, value: 3 },
        { op: `ROLLBACK TO ${name}` },
        { op: `RELEASE SAVEPOINT ${name}` },
        commit,
      ];
      assert.deepEqual(await verdicts(rows, [], key), [true, false], name);
    }
  }
});
