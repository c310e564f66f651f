/** Tests of the meanings on which databases differ, and of those that are certain. */
// cspell:ignore setnx getset primarykey
import assert from "node:assert/strict";
import { chunksOf, verdictOn } from "@glomers/test-support/histories";
import { check, readHistory } from "../../mod.ts";

type Case = [
  behavior: string,
  script: string,
  /** A verdict, or a pattern for the question. */
  expected: boolean | "refused" | RegExp,
  ...map: string[],
];

/** Expands a script whose rows have the given columns and are separated by spaces. */
function logOf(columns: string, script: string): string {
  const width = columns.split(",").length;
  const rows = script.split(" ").map((row, i) =>
    [2 * i + 1, 2 * i + 2, ...`${row},,,,,`.split(",", width)].join()
  );
  return [`start,end,${columns}`, ...rows, ""].join("\n");
}

function testScripts(
  model: string,
  columns: string,
  cases: readonly Case[],
): void {
  const grouping = model === "rw-register" ? ["transaction=txn"] : [];
  for (const [behavior, script, expected, ...map] of cases) {
    Deno.test(behavior, async () => {
      const log = logOf(columns, script);
      const { valid, report } = await verdictOn(log, model, {
        map: [...grouping, ...map],
      });
      const isQuestion = expected instanceof RegExp;
      assert.equal(valid, isQuestion ? "unknown" : expected, report);
      if (isQuestion) assert.match(report, expected);
    });
  }
}

const failing = (code: number | string, rest = ""): string =>
  `a,1,BEGIN a,1,INSERT,x,1 a,1,INSERT,y,2,${code} ${rest}a,1,COMMIT`;
const SEEN = "b,,SELECT,x,1";
const UNSEEN = "b,,SELECT,x,NULL";
const MORE = "a,1,INSERT,z,3 ";

testScripts("rw-register", "client,txn,op,key,value,error", [
  ["a COMMIT does not overrule a deadlock", `${failing(1213)} ${SEEN}`, false],
  [
    "a deadlock undoes only the earlier writes",
    `${failing(1213, MORE)} ${UNSEEN} b,,SELECT,z,3`,
    true,
  ],
  [
    "statements after a deadlock may be in autocommit mode",
    failing(1213, `${MORE}b,,SELECT,z,3 a,1,UPSERT,z,4 `),
    /autocommit=ok/,
  ],
  [
    "an entry cannot commit a deadlock victim",
    `${failing(1213)} ${SEEN}`,
    "refused",
    "transaction.error=ok",
  ],
  [
    "a doubt about one error does not extend to a deadlock",
    `${failing(1213)} ${SEEN} c,2,BEGIN c,2,INSERT,z,3,1205 c,2,COMMIT`,
    false,
  ],
  [
    "MySQL's duplicate key undoes only its statement",
    `${failing(1062)} ${UNSEEN}`,
    false,
  ],
  [
    "SQL Server's duplicate key may undo the transaction",
    `${failing(2627)} ${UNSEEN}`,
    /transaction.2627=fail/,
  ],
  [
    "a violation under both meanings of an error is reported",
    `${failing(2627)} ${SEEN} ${UNSEEN}`,
    false,
  ],
  [
    "an entry about every error is obeyed",
    `${failing(2627, MORE)} ${UNSEEN} b,,SELECT,z,3`,
    true,
    "transaction.error=fail",
  ],
  [
    "an entry about one error takes precedence",
    `${failing(2627)} ${UNSEEN}`,
    false,
    "transaction.error=fail",
    "transaction.2627=ok",
  ],
  [
    "an impossible outcome of a transaction is refused",
    failing(2627),
    "refused",
    "transaction.error=absent",
  ],
  [
    "a survived error does not hide another question",
    `${failing(2627)} ${SEEN} b,,DELETE,x b,,UPDATE,x,4 ${UNSEEN}`,
    /add --map update.uncounted=info/,
  ],
]);

const [POSTGRES, MYSQL, SQLITE] = ["postgres", "mysql", "sqlite"].map((name) =>
  `database=${name}`
);
const SECOND_ERROR = "c,2,BEGIN c,2,INSERT,z,3,55P03";

testScripts("rw-register", "client,txn,op,key,value,error", [
  ...["23505", "ER_DUP_ENTRY", "SQLITE_CONSTRAINT_PRIMARYKEY"].map((
    error,
  ): Case => [
    `an INSERT that can fail with ${error} does not overwrite`,
    `a,1,INSERT,x,1 a,,INSERT,x,2,${error} a,,INSERT,x,3`,
    false,
  ]),
  [
    "a mapped error can show that an INSERT does not overwrite",
    "a,1,INSERT,x,1 a,,INSERT,x,2,UniqueViolation a,,INSERT,x,3",
    false,
    "error.UniqueViolation=fail",
  ],
  [
    "an INSERT that violates another constraint may overwrite",
    "a,1,INSERT,x,1 a,,INSERT,x,2,SQLITE_CONSTRAINT_CHECK a,,INSERT,x,3",
    /insert.exists=ok/,
  ],
  [
    "an entry finds its code in a message",
    `${failing("(1205)lock_wait_timeout")} ${SEEN}`,
    false,
    "transaction.1205=fail",
  ],
  [
    "a duplicate key is recognized by its name",
    `${failing("ER_DUP_ENTRY")} ${UNSEEN}`,
    false,
  ],
  ["MariaDB's 1020 undoes its transaction", `${failing(1020)} ${SEEN}`, false],
  [
    "SQLITE_BUSY may undo its transaction",
    `${failing("SQLITE_BUSY")} ${UNSEEN}`,
    /--database/,
  ],
  [
    "SQLite usually undoes only a busy statement",
    `${failing("SQLITE_BUSY")} ${UNSEEN}`,
    false,
    SQLITE,
  ],
  [
    "a question offers the database first",
    `${failing(23505)} ${UNSEEN}`,
    /--database.*transaction.23505=fail/s,
  ],
  [
    "advice about one of several errors is definite",
    `${failing(23505)} ${UNSEEN} ${SECOND_ERROR} c,2,COMMIT`,
    /transaction.23505=fail/,
  ],
  [
    "an error has one meaning throughout a log",
    `${failing(23505)} ${SEEN} ${UNSEEN}`,
    false,
  ],
  [
    "PostgreSQL undoes the transaction",
    `${failing(23505)} ${UNSEEN} ${UNSEEN}`,
    true,
    POSTGRES,
  ],
  [
    "PostgreSQL keeps no write before an error",
    `${failing(23505)} ${SEEN}`,
    false,
    POSTGRES,
  ],
  [
    "PostgreSQL aborts after an unknown error too",
    `${failing(22003)} ${SEEN}`,
    false,
    POSTGRES,
  ],
  [
    "a client's timeout need not abort in PostgreSQL",
    `${failing("timeout")} ${SEEN}`,
    true,
    POSTGRES,
  ],
  [
    "implicit savepoints reopen the question",
    `${failing(23505)} ${SEEN} ${SECOND_ERROR} c,2,INSERT,z,4 c,2,COMMIT`,
    /transaction.23505=ok/,
    POSTGRES,
  ],
  [
    "MySQL's lock timeout undoes its statement",
    `${failing(1205)} ${UNSEEN}`,
    false,
    MYSQL,
  ],
  [
    "an entry overrides the database",
    `${failing(1205)} ${UNSEEN} ${UNSEEN}`,
    true,
    MYSQL,
    "transaction.1205=fail",
  ],
]);

testScripts("rw-register", "client,txn,op,key,value,rows", [
  [
    "PostgreSQL counts a row that has the value",
    "a,1,INSERT,x,1,1 a,,UPDATE,x,1,0",
    false,
    POSTGRES,
  ],
  [
    "MySQL omits a row that has the value",
    "a,1,INSERT,x,1,1 a,,UPDATE,x,1,0",
    true,
    MYSQL,
  ],
  [
    "MySQL counts a row that gets a new value",
    "a,1,INSERT,x,1,1 a,,UPDATE,x,2,0",
    false,
    MYSQL,
  ],
  [
    "the database does not decide whether an INSERT is an upsert",
    "a,1,INSERT,x,1,1 a,,INSERT,x,2,1",
    /insert.exists=ok/,
    SQLITE,
  ],
  [
    "an INSERT that can find its row is no upsert",
    "a,1,INSERT,x,1,1 a,,INSERT,x,2,1 a,,INSERT,x,3,0",
    false,
    SQLITE,
  ],
]);

Deno.test("a valid verdict names the assumed errors and the entries that matched nothing", async () => {
  const log = logOf(
    "client,txn,op,key,value,error",
    `${failing(23505)} ${SECOND_ERROR} c,2,COMMIT d,,UPSERT,z,1 e,,SELECT,z,1`,
  );
  const notesWith = async (...map: string[]): Promise<string[]> => {
    const history = await readHistory(chunksOf(log), {
      map: ["transaction=txn", ...map],
    });
    const { valid, notes = [] } = check(history, "rw-register");
    assert.equal(valid, true);
    return notes.filter((note) => /assumes|matched/.test(note));
  };
  const [assumed, ...others] = await notesWith();
  assert.match(assumed, /23505.*55P03.*--database/);
  assert.deepEqual(others, []);
  assert.deepEqual(await notesWith("transaction.error=ok", "key=key"), []);
  const [unmatched] = await notesWith(
    MYSQL,
    "status.conflict=fail",
    "key=key,row",
  );
  assert.match(unmatched, /^--map key=row --map status.conflict=fail /);
});

const DELETED = "a,1,INSERT,x,1,1 a,,DELETE,x,,1";

testScripts("rw-register", "client,txn,op,key,value,rows,rows_matched", [
  ["two DELETEs cannot remove one row", `${DELETED} b,,DELETE,x,,1`, false],
  [
    "an entry about a mapped count is obeyed",
    `${DELETED} b,,DELETE,x,,1 ${UNSEEN}`,
    true,
    "rows=rows",
    "delete.missing=ok",
  ],
  [
    "an UPDATE may match a row without changing it",
    `a,1,INSERT,x,1,1 a,,UPDATE,x,1,0,1 ${SEEN}`,
    true,
  ],
  [
    "an UPDATE cannot match a deleted row",
    `${DELETED} a,,UPDATE,x,1,0,1`,
    false,
  ],
  [
    "a count of rows returned drops no write",
    `a,1,INSERT,x,1,0 ${SEEN},1`,
    true,
  ],
  [
    "a count of rows returned hides no lost write",
    `a,1,INSERT,x,1,0 ${UNSEEN},0`,
    /rows=rows/,
  ],
  [
    "an uncounted UPDATE may miss a deleted row",
    `${DELETED} a,,UPDATE,x,2 ${UNSEEN}`,
    /update.uncounted=info/,
  ],
  [
    "an entry says that an uncounted UPDATE wrote",
    `${DELETED} a,,UPDATE,x,2 ${UNSEEN}`,
    false,
    "update.uncounted=ok",
  ],
  [
    "an uncounted UPDATE finds a row that was inserted again",
    `${DELETED} a,,INSERT,x,2 a,,UPDATE,x,3 b,,SELECT,x,2`,
    false,
  ],
  [
    "an uncounted UPDATE finds the row that its transaction inserted",
    `${DELETED} a,2,INSERT,x,2 a,2,UPDATE,x,3 b,,SELECT,x,2`,
    false,
  ],
  [
    "an uncounted UPDATE may miss the row that its transaction deleted",
    `a,1,INSERT,x,1 a,2,DELETE,x a,2,UPDATE,x,2 ${UNSEEN}`,
    /update.uncounted=info/,
  ],
]);

testScripts("register", "client,op,key,value,result", [
  [
    "a SETNX that returns 0 writes nothing",
    "a,SETNX,x,1,1 b,SETNX,x,0,0 a,GET,x,,1",
    true,
  ],
  ["only one SETNX sets a key", "a,SETNX,x,5,1 b,SETNX,x,6,1", false],
  ["a SETNX needs a result", "a,SETNX,x,5 a,GET,x,,5", "refused"],
  [
    "a GETSET returns the previous value",
    "a,GETSET,x,0 b,GETSET,x,6,0 a,GETSET,x,6,6 a,GET,x,,6",
    true,
  ],
  [
    "the value that a GETSET returns is not read as its outcome",
    "a,SET,x,pending,OK b,GETSET,x,done,pending a,GETSET,x,new,pending",
    false,
  ],
  [
    "a GETSET cannot return a stale value",
    "a,SET,x,5 b,GETSET,x,6,5 a,GETSET,x,7,5",
    false,
  ],
  ["a GETSET cannot miss a key", "a,SET,x,5 b,GETSET,x,6 a,GET,x,,6", false],
  [
    "an entry about statements is refused without transactions",
    "a,SET,x,5",
    "refused",
    "transaction.error=fail",
  ],
]);
