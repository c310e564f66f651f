/** Tests where transactions begin and end, by the manual of each database. */
import assert from "node:assert/strict";
import { chunksOf } from "@glomers/test-support/histories";
import { check, type CheckResult, readHistory } from "../../mod.ts";

const LOCKED = "database is locked";
const NONE_ACTIVE = "cannot rollback - no transaction is active";
const NESTED = "cannot start a transaction within a transaction";
const DUPLICATE = "UNIQUE constraint failed: t.id";

/**
 * Checks a log in which session 1 inserts 10 and runs the statements, and session
 * 2 then reads a value. A statement is its text, or `TEXT!ERROR`. A number is an
 * UPDATE to that value.
 */
async function checked(
  statements: readonly (string | number)[],
  seen: number,
  map: readonly string[],
): Promise<CheckResult> {
  const records = [
    { op: "INSERT", key: "a", value: 10, rowcount: 1 },
    ...["BEGIN", "COMMIT"].map((op) => ({ session: 2, op })),
    ...statements.map((statement) => {
      if (typeof statement === "number") {
        return { op: "UPDATE", key: "a", value: statement, rowcount: 1 };
      }
      const [op, error] = statement.split("!");
      return op === "INSERT"
        ? { op, key: "a", value: 9, error }
        : { op, error };
    }),
    { session: 2, op: "SELECT", key: "a", rows: [[seen]] },
  ].map((record, i) =>
    JSON.stringify({ session: 1, start: 2 * i, end: 2 * i + 1, ...record })
  );
  const history = await readHistory(chunksOf(records.join("\n")), {
    map: ["transaction=none", ...map],
  });
  return check(history, "rw-register", { initial: null });
}

const [OFF, ON] = ["SET autocommit=0", "SET autocommit=1"];

/** Each case has the value that the row has in the end, and one that it has not. */
const CASES: [string, string, (string | number)[], number, number][] = [
  [
    "mysql",
    "turning autocommit on commits",
    [OFF, 20, ON, OFF, 30, "ROLLBACK"],
    20,
    30,
  ],
  [
    "mysql",
    "autocommit that is already on commits nothing",
    ["BEGIN", 20, ON, "ROLLBACK"],
    10,
    20,
  ],
  [
    "mysql",
    "a global setting leaves the session alone",
    [OFF, 20, "SET GLOBAL autocommit=1", "ROLLBACK"],
    10,
    20,
  ],
  [
    "mysql",
    "a ROLLBACK leaves earlier commits alone",
    [20, OFF, "ROLLBACK", ON],
    20,
    10,
  ],
  [
    "postgres",
    "AND CHAIN begins a transaction",
    ["BEGIN", 20, "COMMIT AND CHAIN", 30, "ROLLBACK"],
    20,
    30,
  ],
  [
    "postgres",
    "AND NO CHAIN begins none",
    ["BEGIN", 20, "ROLLBACK AND NO CHAIN", 30],
    30,
    20,
  ],
  [
    "sqlite",
    "a failed BEGIN begins nothing",
    [`BEGIN!${LOCKED}`, 20, `ROLLBACK!${NONE_ACTIVE}`],
    20,
    10,
  ],
  [
    "sqlite",
    "a nested BEGIN ends nothing",
    ["BEGIN", 20, `BEGIN!${NESTED}`, "COMMIT"],
    20,
    10,
  ],
  [
    "sqlite",
    "a locked COMMIT ends nothing",
    ["BEGIN", 20, `COMMIT!${LOCKED}`, 30, "ROLLBACK"],
    10,
    30,
  ],
  [
    "sqlite",
    "a deferred foreign key ends nothing",
    [
      "BEGIN",
      20,
      "COMMIT!FOREIGN KEY constraint failed",
      "SAVEPOINT s",
      "COMMIT",
    ],
    20,
    10,
  ],
  [
    "sqlite",
    "a BEGIN shows that a locked COMMIT was rolled back",
    ["BEGIN", 20, `COMMIT!${LOCKED}`, 30, "BEGIN", "ROLLBACK"],
    30,
    20,
  ],
  [
    "sqlite",
    "statements after a forced rollback commit at once",
    ["BEGIN", 20, `INSERT!${DUPLICATE}`, 30, `ROLLBACK!${NONE_ACTIVE}`],
    30,
    20,
  ],
  [
    "sqlite",
    "the outermost savepoint is a transaction",
    ["SAVEPOINT s", 20, "SAVEPOINT t", 30, "ROLLBACK TO t", "RELEASE s"],
    20,
    30,
  ],
  [
    "sqlite",
    "an inner RELEASE commits nothing",
    [
      "BEGIN",
      "COMMIT",
      "SAVEPOINT s",
      "SAVEPOINT s",
      20,
      "RELEASE s",
      "ROLLBACK",
    ],
    10,
    20,
  ],
];

for (const [database, name, statements, right, wrong] of CASES) {
  Deno.test(`${database}: ${name}`, async () => {
    const map = [`database=${database}`];
    assert.equal((await checked(statements, right, map)).valid, true);
    assert.equal((await checked(statements, wrong, map)).valid, false);
  });
}

Deno.test("a violation that depends on where a transaction began is a question", async () => {
  const map = ["database=sqlite"];
  for (
    const statements of [
      [`BEGIN!${LOCKED}`, 20, "ROLLBACK"],
      [20, "SAVEPOINT s", 30, "ROLLBACK"],
    ]
  ) {
    const { valid, answers = [] } = await checked(statements, 20, map);
    assert.equal(valid, "unknown");
    const verdicts = answers.map(async ({ flags: [, entry] }) =>
      (await checked(statements, 20, [...map, entry])).valid
    );
    assert.deepEqual(await Promise.all(verdicts), [false, true]);
  }
});

Deno.test("a driver that logs no BEGIN may have rolled back a locked COMMIT", async () => {
  const statements = [
    "COMMIT",
    20,
    `COMMIT!${LOCKED}`,
    "SAVEPOINT s",
    "COMMIT",
  ];
  const map = ["database=sqlite", "transaction.autocommit=fail"];
  assert.equal((await checked(statements, 20, map)).valid, true);
  const { valid, answers = [] } = await checked(statements, 10, map);
  assert.equal(valid, "unknown");
  const verdicts = answers.map(async ({ flags: [, entry] }) =>
    (await checked(statements, 10, [...map, entry])).valid
  );
  assert.deepEqual(await Promise.all(verdicts), [false, true]);
});

Deno.test("a pass that depends on what an error undid is a question", async () => {
  const statements = ["BEGIN", 20, "INSERT!23505", "COMMIT"];
  const { valid, answers = [] } = await checked(statements, 20, []);
  assert.equal(valid, "unknown");
  const verdicts = answers.map(async ({ flags: [flag, word] }) => {
    const entry = flag === "--database" ? `database=${word}` : word;
    return (await checked(statements, 20, [entry])).valid;
  });
  assert.deepEqual(await Promise.all(verdicts), [
    false,
    true,
    true,
    true,
    true,
  ]);
});
