import assert from "node:assert/strict";
import { changedLines } from "../../run/changed_lines.ts";

// cspell:ignore axcdeyzg xabc

const cases: readonly (readonly [
  what: string,
  before: string,
  now: string,
  changed: readonly number[],
])[] = [
  ["no change", "abc", "abc", []],
  ["a changed line in the middle", "abc", "axc", [2]],
  ["a line added at the beginning", "abc", "xabc", [1]],
  ["a duplicated line", "abc", "abbc", [3]],
  ["a deleted line", "abc", "ac", []],
  ["changes in two places", "abcdefg", "axcdeyzg", [2, 6, 7]],
  ["every line changed", "abc", "xyz", [1, 2, 3]],
];

for (const [what, before, now, changed] of cases) {
  Deno.test(`changed lines: ${what}`, () => {
    assert.deepEqual(changedLines([...before], [...now]), changed);
  });
}
