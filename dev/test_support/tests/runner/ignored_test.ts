import assert from "node:assert/strict";
import { explainIgnored } from "../../runner/ignored.ts";
import { folderWith } from "../../system/files.ts";

function explain(unmet: string, isWindows: boolean): string {
  using folder = folderWith({ unmet });
  return explainIgnored(`${folder.path}/unmet`, isWindows).join("\n");
}

Deno.test("ignored: on Windows, the advice is WSL instead of an installation script", () => {
  const text = explain("unix linux go slow", true);
  assert.match(text, /need go, which.*POSIX system.*WSL 2 runs them/s);
  assert.doesNotMatch(text, /install_tools/);
  assert.doesNotMatch(explain("go", true), /WSL/);
  assert.match(explain("linux go", false), /need go, linux,.*install_tools$/s);
});
