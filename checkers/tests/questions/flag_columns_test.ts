/** Tests that an unknown flag is not mistaken for the previous values of a key. */
import assert from "node:assert/strict";
import { type Validity } from "../../mod.ts";
import { verdictOn } from "@glomers/test-support/histories";

/** Writes and reads 1, 2, 3 and so on, with one extra cell in each write. */
async function verdictWith(
  cells: readonly number[],
): Promise<Validity | "refused"> {
  const rows = cells.flatMap((cell, i) => [
    `0,put,${i + 1},${4 * i},${4 * i + 1},${cell}`,
    `0,get,${i + 1},${4 * i + 2},${4 * i + 3},`,
  ]);
  const text = ["client,op,value,start,end,extra", ...rows, ""].join("\n");
  return (await verdictOn(text, "register")).valid;
}

Deno.test("a column of 0 and 1 raises no question just because 1 was once written", async () => {
  assert.equal(await verdictWith([0, 1, 1, 0, 1, 1]), true);
  assert.equal(await verdictWith([0, 1, 2, 3, 1, 5]), "unknown");
});
