/** Tests the results, counts and errors of SQL statements as drivers return them. */
import assert from "node:assert/strict";
import { needs, searchSeeds, sized } from "@glomers/test-support";
import { chunksOf, jsonLines } from "@glomers/test-support/histories";
import {
  check,
  type CheckResult,
  HistoryError,
  readHistory,
} from "../../mod.ts";
import {
  DRIVER_LAYOUTS,
  driverLog,
  runTable,
  TABLE_LEVELS,
  tableLog,
} from "@glomers/checkers/oracles";

const GROUPED = ["transaction=txn_id", "database=postgres"];

async function checked(
  text: string,
  map = GROUPED,
  level = "serializable",
): Promise<CheckResult> {
  const history = await readHistory(chunksOf(text), { map });
  return check(history, "rw-register", {
    consistencyModels: [level],
    initial: null,
  });
}

/** Returns the log of one session, whose statements concern the key `a` by default. */
const logOf = (...statements: readonly (object | string)[]): string =>
  jsonLines(statements.map((fields, i) => ({
    session: 1,
    start: 2 * i + 1,
    end: 2 * i + 2,
    ...typeof fields === "string" ? { op: fields } : { key: "a", ...fields },
  })));

const INSERT = { op: "INSERT", value: 10, rowcount: 1 };
const SELECT = { op: "SELECT", value: 10 };

/** The seed of a log in which no SELECT finds a row at the stronger levels. */
const EMPTY_READS = 810804061;

for (const layout of DRIVER_LAYOUTS) {
  Deno.test(
    `SQL drivers: ${layout} gets the verdict of the plain log, after at most one refusal`,
    needs("slow"),
    async () => {
      for (
        const seed of [
          EMPTY_READS,
          ...searchSeeds(sized({ quick: 2, full: 40 })),
        ]
      ) {
        for (const level of TABLE_LEVELS) {
          const log = runTable({
            seed: `${seed}`,
            level,
            transactions: 40,
            keys: 4,
            sessions: 3,
            timeouts: 0.05,
          });
          const text = driverLog(log, layout);
          const { valid } = await checked(text).catch((error) => {
            assert.ok(
              error instanceof HistoryError && error.suggestions.length > 0,
              error,
            );
            return checked(text, [...GROUPED, ...error.suggestions]);
          });
          assert.equal(
            valid,
            (await checked(tableLog(log))).valid,
            `${seed} at ${level}`,
          );
        }
      }
    },
  );
}

Deno.test("SQL drivers: a value that is a list or an object keeps its meaning in any layout", async () => {
  for (
    const [value, other] of [[[1], [2]], [{ n: 1 }, { n: 2 }], [[[1]], [[2]]]]
  ) {
    const layouts: ((value: unknown) => unknown)[] = [
      (doc) => doc,
      (doc) => [doc],
      (doc) => [{ doc }],
    ];
    for (const wrap of layouts) {
      const log = [{ ...INSERT, value }, { op: "SELECT", result: wrap(value) }];
      assert.equal((await checked(logOf(...log))).valid, true);
      assert.equal(
        (await checked(logOf(...log, { op: "SELECT", result: wrap(other) })))
          .valid,
        false,
      );
    }
  }
});

Deno.test("SQL drivers: a cell that is not understood is refused with its line", async () => {
  for (
    const statement of [
      { op: "SELECT", result: "<Record v=10>" },
      { op: "SELECT", rows: [[{ v: 10 }]] },
      { op: "SELECT", rows: [{ debit: 10, credit: 10 }] },
      { op: "DELETE", rowcount: "many" },
      { op: "DELETE", rowcount: 0.5 },
      { op: "DELETE", exc: "deadlock detected" },
    ]
  ) {
    await assert.rejects(
      checked(logOf(INSERT, statement)),
      { line: 2 },
      JSON.stringify(statement),
    );
  }
});

Deno.test("SQL drivers: bound parameters are not taken for a value", async () => {
  const log = logOf({ op: "INSERT", values: ["a", 10] }, {
    op: "SELECT",
    values: ["a"],
    result: [[10]],
  });
  await assert.rejects(checked(log), /parameters/);
});

Deno.test("SQL drivers: surplus rows are a violation only if no schema explains them", async () => {
  const twice = { op: "SELECT", rows: [[10], [10]] };
  const duplicate = (index: string) => ({
    op: "INSERT",
    key: "b",
    value: 20,
    error: `Duplicate entry 'b' for key '${index}'`,
  });
  const cases = [
    [[twice], false, /2 rows/],
    [[{ op: "UPSERT", value: 11 }, twice], "unknown", /2 rows/],
    [[SELECT, duplicate("PRIMARY")], false, /1 row/],
    [[SELECT, duplicate("email")], true, /never creates/],
  ] as const;
  for (const [statements, expected, text] of cases) {
    const { valid, notes, findings } = await checked(
      logOf(INSERT, ...statements),
    );
    assert.equal(valid, expected);
    assert.match(JSON.stringify(valid === true ? notes : findings), text);
  }
});

Deno.test("SQL drivers: a savepoint discards only the counts that follow it", async () => {
  const miss = { op: "UPDATE", value: 11, rowcount: 0 };
  const undone = [
    "SAVEPOINT s",
    { op: "DELETE", rowcount: 1 },
    miss,
    "ROLLBACK TO s",
  ];
  for (const before of [[], [miss]]) {
    const { valid } = await checked(
      logOf(INSERT, "BEGIN", SELECT, ...before, ...undone, "COMMIT"),
    );
    assert.equal(valid, before.length === 0);
  }
});

Deno.test("SQL drivers: a row that is read as null and then updated must hold NULL", async () => {
  for (const value of [10, null]) {
    const log = logOf({ ...INSERT, value }, "BEGIN", { op: "SELECT" }, {
      ...INSERT,
      op: "UPDATE",
      value: 11,
    }, "COMMIT");
    assert.equal(
      (await checked(log, GROUPED, "snapshot-isolation")).valid,
      value === null,
    );
  }
});

Deno.test("SQL drivers: an unlisted error follows its database's general rule", async () => {
  const cases = [
    ["postgres", 57014, false],
    ["mysql", 3572, true],
    ["mysql", [1451, "Cannot delete a parent row"], true],
    ["mysql", 3101, false],
    ["sqlite", "SQLITE_TOOBIG", true],
  ] as const;
  for (const [database, error, commits] of cases) {
    const log = logOf(
      "BEGIN",
      INSERT,
      { op: "DELETE", error },
      "COMMIT",
      SELECT,
    );
    const { valid } = await checked(log, [GROUPED[0], `database=${database}`]);
    assert.equal(valid, commits, `${error}`);
  }
});

Deno.test("SQL drivers: command tags are understood in a log in which no SELECT finds a row", async () => {
  const [begin, commit] = ["BEGIN", "COMMIT"].map((op) => ({
    op,
    key: null,
    status: op,
  }));
  const insert = { op: "INSERT", value: 10, status: "INSERT 0 1" };
  const update = { op: "UPDATE", value: 11, status: "UPDATE 1" };
  const select = { op: "SELECT", row: null, status: "SELECT 0" };
  assert.equal(
    (await checked(logOf(begin, insert, commit, begin, update, commit))).valid,
    true,
  );
  assert.equal(
    (await checked(logOf(begin, insert, select, commit))).valid,
    false,
  );
});

Deno.test("SQL drivers: a transaction that continues after a doubtful BEGIN is checked", async () => {
  for (const status of ["ok", "fail", "timeout", "busy"]) {
    const rest = [INSERT, { op: "COMMIT", key: null }, SELECT].map((row) => ({
      ...row,
      status: "ok",
    }));
    const { valid } = await checked(
      logOf({ op: "BEGIN", key: null, status }, ...rest),
    );
    assert.equal(valid, true, status);
  }
});
