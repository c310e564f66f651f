import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { writeFileSync } from "node:fs";
import { folderWith } from "@glomers/test-support/system";
import { parseSearchSpace } from "../../fuzz/fuzz_flags.ts";
import { withFaultScript } from "../../in_process/options.ts";

Deno.test("the file of `faultScript` is decoded like that of --fault-script", () => {
  using folder = folderWith({});
  const flags = "-w lin-kv --program node.ts --node-count 3".split(" ");
  const { base } = parseSearchSpace(flags);
  const read = (bytes: Uint8Array) => {
    writeFileSync(`${folder.path}/faults.jsonl`, bytes);
    return withFaultScript(base, `${folder.path}/faults.jsonl`);
  };
  const step = { at: 4000, do: "kill", node: "n1" };
  const text = `\uFEFF${JSON.stringify(step)}\r\n`;
  const expected = withFaultScript(base, [step]);
  assert.deepEqual(read(Buffer.from(text)), expected);
  assert.deepEqual(read(Buffer.from(text, "utf16le")), expected);
  assert.throws(() => read(Uint8Array.of(0xe9, 10)), /Save it as UTF-8/);
});
