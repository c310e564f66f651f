/** Where many seeds are spent on a row of docs/data/limits.md. */
import assert from "node:assert/strict";
import { holding } from "../../tools/limits.ts";

/** Which cells hold, and which were tried for it. */
async function row(clean: readonly boolean[], provable: readonly boolean[]) {
  const tried: number[] = [];
  const count = await holding(clean, (index) => {
    tried.push(index);
    return Promise.resolve(provable[index]);
  });
  return { count, tried };
}

Deno.test("limits: only the last cell before a failure gets many seeds", async () => {
  const found = await row([true, true, false, true], [true, true, true, true]);
  assert.deepEqual(found, { count: 2, tried: [1] });
});

Deno.test("limits: where many seeds show a failure, the cell before is tried", async () => {
  const found = await row([true, true, true], [true, false, false]);
  assert.deepEqual(found, { count: 1, tried: [2, 1, 0] });
});

Deno.test("limits: nothing holds if the easiest cell fails", async () => {
  assert.deepEqual(await row([false, true], [true, true]), {
    count: 0,
    tried: [],
  });
  assert.deepEqual(await row([true], [false]), { count: 0, tried: [0] });
});
