import assert from "node:assert/strict";
import { parseEnvelope } from "../../../hosts/output/node_output.ts";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("node output: a line that is not a message is rejected with its likely cause", async (t) => {
  const valid = '{"src": "n0", "dest": "c1", "body": {"type": "x"}}';
  assert.equal(parseEnvelope(` ${valid} \r`).dest, "c1");
  for (
    const line of [
      "got an echo",
      "[2026-11-25] started",
      "null",
      "",
      "{",
      ' "src": "n0",',
      "},",
      valid + valid,
      "\uFEFF" + valid,
      valid.replaceAll('"', "“"),
      valid.replaceAll('"', "'"),
      valid.slice(0, -2),
      valid.replace('"src"', '"source"'),
      valid.replace('"n0"', "0"),
      '{"src": "n0", "dest": "c1"}',
      valid.replace("{", '{"ts": 1, '),
    ] as const
  ) {
    await wording.throws(t, () => parseEnvelope(line));
  }
});
