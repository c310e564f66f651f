/**
 * Checks the data in a message without depending on its wording.
 *
 * @module
 */
import assert from "node:assert/strict";

/**
 * Asserts that a message contains each of the given names, flags, paths or
 * numbers, in any order. A part of a longer word or number does not count.
 */
export function assertMentions(
  message: unknown,
  ...facts: readonly (string | number)[]
): void {
  assert.equal(typeof message, "string");
  for (const fact of facts.map(String)) {
    const before = /^\w/.test(fact) ? "(?<!\\w|\\d\\.)" : "";
    const after = /\w$/.test(fact) ? "(?!\\w|\\.\\d)" : "";
    assert.match(
      `${message}`,
      new RegExp(before + RegExp.escape(fact) + after),
    );
  }
}
