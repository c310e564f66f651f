import assert from "node:assert/strict";
import { Learner } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

Deno.test(
  "in a project, test checks the current stage",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    learner.solve("echo.ts");
    const solved = await learner.glomers("test");
    assert.equal(solved.code, 0, solved.text);
    // The pass has made stage 2 the current one, and its starter fails.
    const unsolved = await learner.glomers("test", "lib");
    assert.equal(unsolved.code, 1, unsolved.text);
  },
);
