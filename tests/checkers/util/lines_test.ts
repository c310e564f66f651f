/** Lines of what comes in pieces. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { Lines, linesOf } from "../../../checkers/util/lines.ts";
import { eachLineIn } from "../../../workbench/store/file_lines.ts";

const bytes = (text: string) => new TextEncoder().encode(text);

Deno.test("lines: wherever the pieces end, the lines are the same", async () => {
  const whole = bytes("eins\n\nzwölf, dreizehn\nlast");
  for (let size = 1; size <= whole.length; size++) {
    const pieces: Uint8Array[] = [];
    for (let i = 0; i < whole.length; i += size) {
      pieces.push(whole.subarray(i, i + size));
    }
    const lines = await Array.fromAsync(linesOf(ReadableStream.from(pieces)));
    assert.deepEqual(lines, ["eins", "", "zwölf, dreizehn", "last"]);
  }
});

Deno.test("lines: what no newline has ended waits, and can be looked at", () => {
  const lines = new Lines();
  assert.deepEqual(lines.add(bytes("a\nbc")), ["a"]);
  assert.deepEqual(lines.add(bytes("d")), []);
  assert.deepEqual([lines.rest, lines.restLength], ["bcd", 3]);
  assert.deepEqual(lines.add(bytes("\n")), ["bcd"]);
  assert.deepEqual([lines.rest, lines.restLength], ["", 0]);
});

Deno.test("lines: a file's end in a newline alone, or in CRLF; JSON's texts may have what else looks like an end", async () => {
  const path = Deno.makeTempFileSync();
  try {
    Deno.writeTextFileSync(path, '"\u2028\u2029\x85"\r\n\r\na\rb\nlast\r');
    const lines: string[] = [];
    await eachLineIn(path, (line) => lines.push(line));
    assert.deepEqual(lines, ['"\u2028\u2029\x85"', "", "a\rb", "last"]);
  } finally {
    Deno.removeSync(path);
  }
});

Deno.test("lines: nobody has a way of their own, which would end at U+2028", () => {
  const root = new URL("../../../", import.meta.url);
  const files = ["lib", "workbench", "bench", "viewer", "lab", "tools"].flatMap(
    (folder) =>
      readdirSync(new URL(folder, root), { recursive: true, encoding: "utf8" })
        .map((name) => `${folder}/${name}`),
  ).filter((path) => /\.tsx?$/.test(path));
  assert.ok(files.includes("workbench/store/stored_run.ts"));
  const others = files.filter((path) =>
    /from "node:readline|TextLineStream/.test(
      readFileSync(new URL(path, root), "utf8"),
    )
  );
  assert.deepEqual(others, []);
});
