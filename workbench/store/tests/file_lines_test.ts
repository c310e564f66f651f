import assert from "node:assert/strict";
import { eachLineIn } from "../file_lines.ts";

Deno.test("lines: only LF and CRLF end a line in a file", async () => {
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
