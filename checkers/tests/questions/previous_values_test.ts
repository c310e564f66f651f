/** Tests the column in which a SQL log records the values that writes replaced. */
import assert from "node:assert/strict";
import { chunksOf } from "@glomers/test-support/histories";
import { check, readHistory } from "../../mod.ts";

/** Checks statements on one row, each of the form `WORD,VALUE,PREVIOUS`. */
async function verdictOn(script: string, map = ["previous=previous"]) {
  const rows = script.split(" ").map((row, i) =>
    `${i},x,1,${2 * i},${2 * i + 1},${row}`
  );
  const header = "session,key,rowcount,start_ms,end_ms,op,value,previous";
  const history = await readHistory(chunksOf([header, ...rows].join("\n")), {
    map: ["transaction=none", "insert.exists=fail", ...map],
  });
  const consistencyModels = ["serializable"];
  return check(history, "rw-register", { consistencyModels }).valid;
}

Deno.test("previous values count even if all of them are 0", async () => {
  for (
    const script of [
      "INSERT,0, UPDATE,1,0 UPDATE,2,0 SELECT,2,",
      "UPDATE,1,0 UPDATE,2,0 SELECT,2,",
      "INSERT,0,0 UPDATE,1,0 UPDATE,2,0 SELECT,2,0",
    ]
  ) assert.equal(await verdictOn(script, []), "unknown", script);
  assert.equal(await verdictOn("INSERT,0, UPDATE,1,0 SELECT,1,", []), true);
});

Deno.test("zeros that fill every statement's previous value are unset", async () => {
  const script = "INSERT,5,0 UPDATE,6,0 UPDATE,7,0 SELECT,7,0";
  assert.equal(await verdictOn(script, []), true);
});

Deno.test("an UPDATE without a previous value still found its row", async () => {
  const reset = "INSERT,10, UPDATE,15,10 UPDATE,1,";
  assert.equal(await verdictOn(`${reset} UPDATE,6,1 SELECT,6,`), true);
  assert.equal(await verdictOn(`${reset} DELETE,,1 INSERT,3, DELETE,,`), true);
  assert.equal(await verdictOn(`${reset} UPDATE,6,10 SELECT,6,`), false);
});

Deno.test("an UPSERT without a previous value found no row", async () => {
  assert.equal(await verdictOn("UPSERT,1, UPSERT,2,1 SELECT,2,"), true);
  assert.equal(await verdictOn("UPSERT,1, UPSERT,2,1 UPSERT,3,"), false);
});

Deno.test("a value that recurs does not hide the loss of one that does not", async () => {
  const script = "INSERT,5, UPDATE,6,5 UPDATE,6,5 UPDATE,7,6 SELECT,7,";
  assert.equal(await verdictOn(script), false);
});

Deno.test("a previous value that recurs comes from its latest write", async () => {
  const script = "INSERT,5, UPDATE,6,5 UPDATE,5,6 UPDATE,6,5";
  assert.equal(await verdictOn(`${script} UPDATE,7,6 SELECT,7,`), true);
  assert.equal(await verdictOn(`${script} UPDATE,7,5 SELECT,7,`), "unknown");
});
