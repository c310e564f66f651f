/** Tests of how the limits tool chooses the cells that get many seeds. */
import assert from "node:assert/strict";
import { countPassingCells } from "../../tools/limits.ts";

/** Returns the number of passing cells and the indexes that got many seeds. */
async function row(clean: readonly boolean[], provable: readonly boolean[]) {
  const tried: number[] = [];
  const count = await countPassingCells(clean, (index) => {
    tried.push(index);
    return Promise.resolve(provable[index]);
  });
  return { count, tried };
}

Deno.test("limits: only the last cell before a failure gets many seeds", async () => {
  const found = await row([true, true, false, true], [true, true, true, true]);
  assert.deepEqual(found, { count: 2, tried: [1] });
});

Deno.test("limits: if many seeds reveal a failure, the previous cell is tried", async () => {
  const found = await row([true, true, true], [true, false, false]);
  assert.deepEqual(found, { count: 1, tried: [2, 1, 0] });
});

Deno.test("limits: no cell passes if the easiest cell fails", async () => {
  assert.deepEqual(await row([false, true], [true, true]), {
    count: 0,
    tried: [],
  });
  assert.deepEqual(await row([true], [false]), { count: 0, tried: [0] });
});
