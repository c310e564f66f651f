/** Tests the paths in command lines. CI also runs these in folders with spaces. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { quoted } from "@glomers/flags/shell";
import { normalized, splitArguments } from "../system/command_output.ts";
import { folderWith } from "../system/files.ts";

Deno.test("command lines: a path in the project or a temporary folder stays one word", () => {
  using folder = folderWith({});
  const paths = [fileURLToPath(import.meta.url), join(folder.path, "a.ts")];
  const words = [...paths, "-x", `pause,${paths[1]}`, "last"];
  assert.deepEqual(splitArguments(words.join(" ")), words);
  assert.deepEqual(splitArguments(quoted(paths)), paths);
});

Deno.test("command lines: a path keeps its quotes only if its own name needs them", () => {
  using folder = folderWith({});
  const paths = ["a.ts", "a b.ts"].map((name) => join(folder.path, name));
  assert.equal(
    normalized(quoted(paths), folder.path),
    quoted(["TMP/a.ts", "TMP/a b.ts"]),
  );
});
