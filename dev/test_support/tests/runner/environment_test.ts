import assert from "node:assert/strict";
import { testEnvironment } from "../../runner/environment.ts";

Deno.test("environment: the tests inherit tools and settings, and nothing else", () => {
  const inherited = { PATH: "/bin", TRIES: "all", CARGO_HOME: "/cargo" };
  const others = {
    GITHUB_ACTIONS: "true",
    SLURM_ARRAY_TASK_ID: "3",
    RUN_SH: "../run.sh",
    LC_ALL: "tr_TR.UTF-8",
    TZ: "Asia/Tokyo",
  };
  assert.deepEqual(
    testEnvironment({ ...inherited, ...others }),
    { ...testEnvironment({}), ...inherited },
  );
});
