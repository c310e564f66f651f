/** Tests of the meanings on which databases differ, and of those that are certain. */
// cspell:ignore setnx getset
import assert from "node:assert/strict";
import { verdictOn } from "@glomers/test-support/histories";

type Case = [
  behavior: string,
  script: string,
  /** A verdict, or a pattern for the question. */
  expected: boolean | "refused" | RegExp,
  ...map: string[],
];

/** Tests scripts whose rows have the given columns and are separated by spaces. */
function testScripts(
  model: string,
  columns: string,
  cases: readonly Case[],
): void {
  const width = columns.split(",").length;
  const grouping = model === "rw-register" ? ["transaction=txn"] : [];
  for (const [behavior, script, expected, ...map] of cases) {
    Deno.test(behavior, async () => {
      const rows = script.split(" ").map((row, i) =>
        [2 * i + 1, 2 * i + 2, ...`${row},,,,,`.split(",", width)].join()
      );
      const log = [`start,end,${columns}`, ...rows, ""].join("\n");
      const { valid, report } = await verdictOn(log, model, {
        map: [...grouping, ...map],
      });
      const isQuestion = expected instanceof RegExp;
      assert.equal(valid, isQuestion ? "unknown" : expected, report);
      if (isQuestion) assert.match(report, expected);
    });
  }
}

const failing = (code: number, rest = ""): string =>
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
