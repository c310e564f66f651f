/** Tests that a lasting fault has a steady cost in every node program. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { needs } from "@glomers/test-support";

const SCRIPT = fileURLToPath(
  new URL("../support/steady_cost.ts", import.meta.url),
);
const PROGRAMS = [
  "echo",
  "unique_ids",
  "broadcast",
  "counter",
  "kafka",
  "txn",
  "beyond/g_set",
  "beyond/lin_kv",
  "beyond/list_append",
];

for (const program of PROGRAMS) {
  Deno.test(
    `${program}: under a lasting fault, messages, timers and work stop growing`,
    needs("permissions", "slow"),
    () => {
      const { status, stderr } = spawnSync(Deno.execPath(), [
        "run",
        "--allow-all",
        "--v8-flags=--no-turbofan,--no-maglev",
        SCRIPT,
        program,
      ], { encoding: "utf8" });
      assert.equal(status, 0, stderr);
    },
  );
}
