/**
 * Tests that the cause reported for a lesson's program matches what the lesson
 * teaches.
 */
import assert from "node:assert/strict";
import { claimArguments, lessons } from "@glomers/lessons";
import { diagnosed } from "@glomers/test-support/runs";

/** The first cause of each failing claim. */
const expected: Readonly<Record<string, readonly (string | undefined)[]>> = {
  "echo/1_no_answer": ["no-answer"],
  "broadcast/1_tell_all": ["never-repeated", "never-repeated"],
  "broadcast/2_until_heard": ["forgotten", undefined],
};

for (const [name, causes] of Object.entries(expected)) {
  Deno.test(`causes: ${name} fails for the reason that its lesson gives`, async () => {
    const [folder, id] = name.split("/");
    const step = lessons.find((lesson) => lesson.id === folder)?.steps
      .find((step) => step.id === id);
    assert(step !== undefined);
    const { default: program } = await import(`../../../../${step.program}`);
    const found: (string | undefined)[] = [];
    for (const claim of step.claims.filter((claim) => "fails" in claim)) {
      const flags = claimArguments(step, claim).slice(2); // without the program
      const { cause } = await diagnosed(program, flags.join(" "));
      found.push(cause);
    }
    assert.deepEqual(found, causes);
  });
}
