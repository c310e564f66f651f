import assert from "node:assert/strict";
import { lessonFor, links } from "@glomers/lessons/links";
import { lessons } from "@glomers/lessons";

Deno.test("lesson links: every link names a step of a lesson", () => {
  const steps = lessons.flatMap(({ id, steps }) =>
    steps.map((step) => `${id}/${step.id}`)
  );
  const linked = Object.values(links);
  assert.deepEqual(linked.filter((step) => !steps.includes(step)), []);
});

Deno.test("lesson links: a cause leads to its step, if it has one", () => {
  assert.equal(lessonFor("never-sent"), "broadcast/1_tell_all");
  assert.equal(lessonFor("unlisted"), undefined);
});
