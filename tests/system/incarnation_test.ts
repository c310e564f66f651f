/** Tests the randomness of the incarnation of a real process. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { needs } from "@glomers/test-support";
import { INIT } from "../support/harness.ts";

const SCRIPT = fileURLToPath(new URL("../../unique_ids.ts", import.meta.url));
const GENERATE =
  '{"src":"c0","dest":"n0","body":{"type":"generate","msg_id":2}}';

/** Returns the two random parts of the first ID of a process. */
function drawTag(): string[] {
  const { stdout } = spawnSync(
    Deno.execPath(),
    ["run", "--no-config", "--v8-flags=--random-seed=1", SCRIPT],
    { input: `${INIT}\n${GENERATE}\n`, encoding: "utf8" },
  );
  const { id } = JSON.parse(stdout.split("\n")[1]).body;
  return id.split(/[.-]/).slice(1, 3);
}

Deno.test(
  "unique_ids: two processes with the same seed for Math.random have different tags",
  needs("permissions"),
  () => assert.equal(new Set([...drawTag(), ...drawTag()]).size, 4),
);
