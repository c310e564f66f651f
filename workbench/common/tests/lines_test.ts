/** Tests the splitting of streams into lines. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { Lines, linesOf } from "../lines.ts";
import { withSlashes } from "../platform.ts";

// cspell:ignore dreizehn eins nzwölf zwölf

const bytes = (text: string) => new TextEncoder().encode(text);

Deno.test("lines: chunk boundaries do not affect the lines", async () => {
  const whole = bytes("eins\n\nzwölf, dreizehn\nlast");
  for (let size = 1; size <= whole.length; size++) {
    const chunks: Uint8Array[] = [];
    for (let i = 0; i < whole.length; i += size) {
      chunks.push(whole.subarray(i, i + size));
    }
    const lines = await Array.fromAsync(linesOf(ReadableStream.from(chunks)));
    assert.deepEqual(lines, ["eins", "", "zwölf, dreizehn", "last"]);
  }
});

Deno.test("lines: an incomplete line is buffered and available as rest", () => {
  const lines = new Lines();
  assert.deepEqual(lines.add(bytes("a\nbc")), ["a"]);
  assert.deepEqual(lines.add(bytes("d")), []);
  assert.equal(lines.rest, "bcd");
  assert.deepEqual(lines.add(bytes("\n")), ["bcd"]);
  assert.equal(lines.rest, "");
});

Deno.test("lines: no module uses another line splitter, which might split at U+2028", () => {
  const root = new URL("../../../", import.meta.url);
  const files = ["lib", "workbench", "dev/bench", "dev/tools"].flatMap(
    (folder) =>
      readdirSync(new URL(folder, root), { recursive: true, encoding: "utf8" })
        .map((name) => `${folder}/${withSlashes(name)}`),
  ).filter((path) => /\.tsx?$/.test(path) && !path.includes("/tests/"));
  assert.ok(files.includes("workbench/store/stored_run.ts"));
  const others = files.filter((path) =>
    /from "node:readline|TextLineStream/.test(
      readFileSync(new URL(path, root), "utf8"),
    )
  );
  assert.deepEqual(others, []);
});
