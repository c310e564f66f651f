import assert from "node:assert/strict";
import { completeFindings } from "@glomers/checkers/findings";
import { links } from "@glomers/maelstrom/lesson-links";
import { lessons } from "@glomers/maelstrom/lessons";
import { type DetectedCause, withLesson } from "../../causes/lesson_link.ts";

Deno.test("lesson links: every link names a step of a lesson", () => {
  const steps = lessons.flatMap(({ id, steps }) =>
    steps.map((step) => `${id}/${step.id}`)
  );
  const linked = Object.values(links).flatMap(Object.values);
  assert.deepEqual(linked.filter((step) => !steps.includes(step)), []);
});

Deno.test("lesson links: the workload and the variant select the lesson, and the variant is not reported", () => {
  const linked = (workload: string, cause: DetectedCause) => {
    const draft = { type: "lost", headline: [], details: [], cause };
    return withLesson(workload, completeFindings([draft])[0]).cause;
  };
  const cause = { type: "done-twice", text: [] };
  assert.deepEqual(linked("kafka", { ...cause, variant: "two-keys" }), {
    ...cause,
    lesson: "kafka/3_a_key_for_each_message",
  });
  assert.equal(
    linked("g-counter", cause)?.lesson,
    "counter/3_write_before_read",
  );
  assert.deepEqual(linked("g-counter", { ...cause, variant: "other" }), cause);
  assert.deepEqual(linked("echo", cause), cause);
});
