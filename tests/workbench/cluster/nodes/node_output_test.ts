import assert from "node:assert/strict";
import { parseEnvelope } from "../../../../workbench/cluster/nodes/node_output.ts";
import { loadWording } from "../../../support/wording.ts";

const wording = await loadWording(import.meta.url);

Deno.test("first errors: what is no message is told for what it probably is", (t) => {
  const right = '{"src": "n0", "dest": "c1", "body": {"type": "x"}}';
  assert.equal(parseEnvelope(` ${right} \r`).dest, "c1");
  for (
    const line of [
      "got an echo",
      "[2026-11-25] started",
      "null",
      "",
      "{",
      ' "src": "n0",',
      "},",
      right + right,
      "\uFEFF" + right,
      right.replaceAll('"', "“"),
      right.replaceAll('"', "'"),
      right.slice(0, -2),
      right.replace('"src"', '"source"'),
      right.replace('"n0"', "0"),
      '{"src": "n0", "dest": "c1"}',
      right.replace("{", '{"ts": 1, '),
    ] as const
  ) {
    wording.throws(t, () => parseEnvelope(line));
  }
});
