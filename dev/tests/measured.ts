/**
 * Looks up figures in docs/data/results.md, for tests of the pages that quote
 * them.
 *
 * @module
 */
import assert from "node:assert/strict";

const rows: readonly string[][] = Deno.readTextFileSync(
  new URL("../../docs/data/results.md", import.meta.url),
).split("\n").map((line) => line.split(/ *\| */).slice(1, -1));

/** Returns our figure, without its unit, from the rows that have a label. */
export function measured(label: string): string {
  const values = new Set(
    rows.filter(([first]) => first === label).map(([, value]) =>
      value.split(" ")[0]
    ),
  );
  assert.equal(values.size, 1, `"${label}" must have exactly one value`);
  return [...values][0];
}
