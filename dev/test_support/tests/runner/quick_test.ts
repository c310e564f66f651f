import assert from "node:assert/strict";
import { quickTests } from "../../runner/quick.ts";

Deno.test("quick: tests that start processes are excluded, even if they do so through a helper", () => {
  const quick = quickTests();
  assert.ok(quick.includes("tests/txn_test.ts"));
  assert.ok(!quick.includes("dev/tests/run_sh_test.ts"), "it runs commands");
  const npmTest = "dev/tests/package/build_test.ts";
  assert.ok(!quick.includes(npmTest), "support/npm.ts runs npm");
});
