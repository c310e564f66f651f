/** Tests the modules that a simulated program imports from `data:` URLs. */
import assert from "node:assert/strict";
import { places, runProgram } from "@glomers/test-support/guarded-program";
import { needs } from "@glomers/test-support";

Deno.test(
  "data URLs: each node evaluates the module for itself",
  needs("slow"),
  async () => {
    const counter = "let n = 0; export default () => n % 1 ? 0 : ++n;";
    const typed = btoa(`import "node:path"; type T = number; ${counter}`);
    const { valid, explanation } = await runProgram(
      `import assert from "node:assert/strict";
    import plain from "data:text/javascript,${counter}#fragment";
    import typed from "data:application/typescript;base64,${typed}";
    import list from "data:application/json,[]" with { type: "json" };
    const { default: dynamic } =
      await import("data:text/javascript,${encodeURIComponent(counter)}");
    assert.deepEqual([plain(), typed(), dynamic(), list.push(0)], [1, 1, 1, 1]);
    ${places["a handler"]("")}`,
    );
    assert.equal(valid, true, explanation.join("\n"));
  },
);
