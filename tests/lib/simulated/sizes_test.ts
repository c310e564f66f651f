import assert from "node:assert/strict";
import { checkSize, inBatches } from "@glomers/maelstrom";
import fc from "@glomers/test-support/fast-check";

const bytesOf = (value: unknown): number =>
  new TextEncoder().encode(JSON.stringify(value)).length;

Deno.test("sizes: a batch holds exactly 4 MB of UTF-8, counting a comma per item", async () => {
  const filler = "x".repeat(4_000_000);
  await fc.assert(
    fc.property(fc.jsonValue({ stringUnit: "grapheme" }), (value) => {
      const room = 4_000_000 - bytesOf(value) - '"",,'.length;
      const countWith = (length: number): number =>
        [...inBatches([value, filler.slice(0, length)])].length;
      assert.deepEqual([countWith(room), countWith(room + 1)], [1, 2]);
    }),
    { numRuns: 10 },
  );
});

Deno.test("sizes: a value of exactly 32 MB is accepted", () => {
  const value = "x".repeat(32_000_000 - 2);
  checkSize(value);
  assert.throws(() => checkSize([value]), { code: 12 });
});

Deno.test("sizes: accented text is measured without being encoded, which is slow", () => {
  const { encode } = TextEncoder.prototype;
  TextEncoder.prototype.encode = () => assert.fail("The text was encoded.");
  try {
    const value = { name: "café\n€🐢".repeat(200_000) };
    assert.equal([...inBatches([value, value])].length, 2);
  } finally {
    TextEncoder.prototype.encode = encode;
  }
});
