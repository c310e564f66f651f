/**
 * Tests that the cause reported for a lesson's program matches what the lesson
 * teaches.
 */
import assert from "node:assert/strict";
import { claimArguments, lessons } from "@glomers/maelstrom/lessons";
import { diagnosed } from "@glomers/test-support/runs";

/** The first cause of each failing claim. */
const expected: Readonly<Record<string, readonly string[]>> = {
  "echo/1_no_answer": ["no-answer"],
  "unique_ids/1_count": ["same-everywhere"],
  "unique_ids/2_name_and_count": ["forgotten"],
  "unique_ids/3_name_and_time": ["clock-jumped", "forgotten"],
  "unique_ids/4_ask_one": ["during-a-fault", "forgotten"],
  "broadcast/1_tell_all": ["never-repeated", "never-repeated"],
  "broadcast/2_until_heard": ["forgotten"],
  "counter/1_read_then_write": ["lost-update", "old-answer"],
  "counter/2_compare_and_set": ["old-answer"],
  "counter/3_write_before_read": ["done-twice"],
  "counter/4_one_key_each": ["overtaken"],
  "kafka/1_each_its_own": ["same-everywhere"],
  "kafka/2_one_node_for_all": ["forgotten", "during-a-fault"],
  "kafka/3_a_key_for_each_message": ["done-twice"],
  "kafka/4_one_log_of_all": ["done-twice", "during-a-fault"],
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
