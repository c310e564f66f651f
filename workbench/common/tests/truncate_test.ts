import assert from "node:assert/strict";
import { truncate, truncateWithLength } from "../truncate.ts";

Deno.test("truncate: a text that fits is unchanged", () => {
  assert.equal(truncate("abc", 3), "abc");
  assert.equal(truncateWithLength("abc", 3), "abc");
});

Deno.test("truncate: a longer text ends in an ellipsis", () => {
  assert.equal(truncate("abcd", 3), "abc…");
  assert.match(truncateWithLength("abcd", 3), /^abc….*\b4\b/);
});
