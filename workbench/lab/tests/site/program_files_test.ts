import assert from "node:assert/strict";
import { programsIn, ReadFiles } from "../../site/program_files.ts";
import { withStore } from "@glomers/test-support/system";

Deno.test("program files: skips packages, hidden folders and data folders", () =>
  withStore({
    "a.ts": "",
    "deep/er/b.js": "",
    "notes.md": "",
    "node_modules/x/index.js": "",
    "deep/node_modules/y/index.js": "",
    ".git/hook.js": "",
    "long.js": "x".repeat(2e6),
    ...Object.fromEntries(
      Array.from({ length: 1001 }, (_, i) => [`data/${i}.js`, ""]),
    ),
  }, (folder) => {
    const found = programsIn(folder).map((path) =>
      path.slice(folder.length + 1)
    );
    assert.deepEqual(found.toSorted(), ["a.ts", "deep/er/b.js"]);
    assert.deepEqual(programsIn(`${folder}/none`), []);
    return Promise.resolve();
  }));

Deno.test("program files: a file is reread even if its size and time are unchanged", () =>
  withStore({ "a.ts": "old" }, async (folder) => {
    const path = `${folder}/a.ts`;
    const files = new ReadFiles();
    await Deno.utime(path, 1, 1);
    assert.equal(files.read(path), "old");
    await Deno.writeTextFile(`${path}.new`, "new");
    await Deno.utime(`${path}.new`, 1, 1);
    await Deno.rename(`${path}.new`, path);
    assert.equal(files.read(path), "new");
  }));
