/** Tests stored values that are also the names of outcomes. */
import assert from "node:assert/strict";
import { check, readHistory } from "../../mod.ts";

/** Checks a log in which "shipped" replaces "pending" before a last read. */
async function verdictAfter(lastResult: string): Promise<unknown> {
  const log = [
    "client,op,key,value,result,start,end",
    "1,SET,k,pending,OK,0,1",
    "1,SET,k,shipped,OK,2,3",
    "2,GET,k,,shipped,4,5",
    `2,GET,k,,${lastResult},6,7\n`,
  ].join("\n");
  return check(await readHistory(new Blob([log]).stream()), "register").valid;
}

Deno.test("a read that returns a written word is data, and any other word is its outcome", async () => {
  assert.equal(await verdictAfter("pending"), false);
  assert.equal(await verdictAfter("timeout"), true);
});
