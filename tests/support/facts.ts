/**
 * Checks the facts in a message without depending on its wording.
 *
 * @module
 */
import assert from "node:assert/strict";

/** Asserts that a text or an error's message contains each of the facts. */
export function assertNames(text: unknown, ...facts: string[]): void {
  for (const fact of facts) {
    assert.ok(`${text}`.includes(fact), `Expected ${fact} in: ${text}`);
  }
}

/** Calls a function that must throw, and returns the error. */
export function thrownBy(action: () => unknown): Error {
  try {
    action();
  } catch (error) {
    if (error instanceof Error) return error;
    throw error;
  }
  return assert.fail("The call did not throw.");
}
