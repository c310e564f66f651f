import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { formats } from "../../reading/formats/read.ts";
import { pairs } from "../../history/history.ts";
import { readErrorOf, readText } from "@glomers/test-support/histories";
import { HistoryError } from "../../mod.ts";
import { loadWording, trials } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const files = formats.map(({ example }) =>
  typeof example === "string" ? new TextEncoder().encode(example) : example
);

/**
 * Files that were partly overwritten, truncated, or concatenated with another
 * file.
 */
const damaged = fc.record({
  file: fc.constantFrom(...files),
  other: fc.constantFrom(...files),
  cut: fc.nat({ max: 600 }),
  overwritten: fc.array(
    fc.tuple(fc.nat({ max: 600 }), fc.integer({ min: 0, max: 255 })),
    { maxLength: 3 },
  ),
  swapped: fc.boolean(),
}).map(({ file, other, cut, overwritten, swapped }) => {
  const bytes = [...file];
  for (const [at, byte] of overwritten) {
    if (at < bytes.length) bytes[at] = byte;
  }
  const kept = bytes.slice(0, cut);
  return Uint8Array.from(
    swapped ? [...kept, ...other] : cut % 2 === 0 ? kept : bytes,
  );
});

Deno.test("histories: a damaged file yields a well-formed history or a HistoryError", async () => {
  let accepted = 0;
  await fc.assert(
    fc.property(
      damaged,
      fc.integer({ min: 1, max: 99 }),
      async (file, chunkSize) => {
        // `readErrorOf` rethrows any error other than a HistoryError.
        if (await readErrorOf(file) !== "none") return;
        accepted++;
        const { history } = await readText(file, chunkSize);
        assert.ok(history.length > 0);
        pairs(history); // Throws if a completion has no invocation.
      },
    ),
    trials(1000),
  );
  assert.ok(accepted > 0, "every damaged file was rejected");
});

Deno.test("histories: two concatenated files are rejected", async (t) => {
  const index = (text: string) => (text.match(/index/g) ?? []).length > 0;
  for (const { example } of formats) {
    if (typeof example !== "string") {
      await wording.rejects(
        t,
        readText(Uint8Array.from([...example, ...example])),
        HistoryError,
      );
    } else if (index(example)) {
      await wording.rejects(t, readText(example + example), HistoryError);
    }
  }
});
