/** Tests the solutions as people start them in a terminal. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { assertMentions, needs } from "@glomers/test-support";

Deno.test(
  "--help prints a script's flags and their defaults",
  needs("permissions"),
  () => {
    const script = fileURLToPath(
      new URL("../../broadcast.ts", import.meta.url),
    );
    for (const args of [["--help"], ["--durable", "-h"]]) {
      const { status, stdout, stderr } = spawnSync(script, args, {
        encoding: "utf8",
      });
      assert.deepEqual([status, stderr], [0, ""]);
      assertMentions(stdout, "--max-wait", 115, "--fan-out", 24, "--durable");
    }
  },
);
