/** Tests `refresh` on the libraries of earlier releases. */
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TESTING_URL } from "../../project/testing_import.ts";
import { findLibraries, isRefreshable } from "@glomers/bundles/library-files";
import { projectTemplate } from "@glomers/bundles/project-template";
import {
  listReleased,
  readReleased,
  releasesSince,
} from "@glomers/solutions/releases";
import { assertMentions, needs } from "@glomers/test-support";
import { folderWith, glomers } from "@glomers/test-support/system";

/** Returns the libraries of three languages, as Git checks them out on Windows. */
function librariesOf(commit: string): Record<string, string> {
  const paths = listReleased(commit, [
    "lib",
    "exercises/templates/python/maelstrom.py",
    "exercises/templates/rust/src/lib.rs",
  ]);
  return Object.fromEntries(paths.map((path) => [
    path.replace(/^exercises\/templates\/\w+\//, ""),
    readReleased(commit, path).replaceAll("\n", "\r\n"),
  ]));
}

const textOf = (root: string, name: string): string =>
  readFileSync(join(root, name), "utf8").replaceAll("\r\n", "\n");

Deno.test(
  "refresh: replaces the library of each release, and nothing else",
  needs("slow"),
  async () => {
    const current = (["typescript", "python", "rust"] as const)
      .flatMap((language) => [...projectTemplate(language)])
      .filter(([name]) => /^(lib\/|maelstrom\.py|src\/lib\.rs)/.test(name));
    for (const commit of releasesSince("10443e1e")) {
      const released = librariesOf(commit);
      using folder = folderWith({ ...released, "lib/mine.ts": "mine" });
      // The newest release has today's libraries until one of them changes.
      const isOutdated = current.some(([name, text]) =>
        !(name in released) || textOf(folder.path, name) !== text
      );
      assert.equal(
        findLibraries(folder.path).some(isRefreshable),
        isOutdated,
        commit,
      );
      const { code, err } = await glomers("refresh", folder.path);
      assert.equal(code, 0, err);
      for (const [name, text] of current) {
        assert.equal(textOf(folder.path, name), text, `${commit} ${name}`);
      }
      assert.equal(textOf(folder.path, "lib/mine.ts"), "mine");
      assert.ok(!existsSync(join(folder.path, "echo.ts")));
      assertMentions((await glomers("refresh", folder.path)).out, "already");
    }
  },
);

Deno.test(
  "refresh: one edited file keeps the whole library as it is",
  needs("slow"),
  async () => {
    const files = librariesOf("10443e1e");
    using folder = folderWith(files);
    writeFileSync(join(folder.path, "lib/node.ts"), "// Mine.\n", {
      flag: "a",
    });
    const { code, err } = await glomers("refresh", folder.path);
    assert.equal(code, 2);
    assertMentions(err, "node.ts");
    assert.match(textOf(folder.path, "lib/node.ts"), /Mine/);
    const entry = readFileSync(join(folder.path, "lib/maelstrom.ts"), "utf8");
    assert.equal(entry, files["lib/maelstrom.ts"]);
  },
);

Deno.test("refresh: a new project is up to date, and another src/lib.rs is not ours", () => {
  using fresh = folderWith(Object.fromEntries(projectTemplate("typescript")));
  using foreign = folderWith({ "src/lib.rs": "pub fn mine() {}" });
  assert.deepEqual(findLibraries(fresh.path).map(isRefreshable), [false]);
  assert.deepEqual(findLibraries(foreign.path)[0].edited, ["lib.rs"]);
});

Deno.test("refresh: the tests follow the installation, unless the user chose one", async () => {
  const configWith = (url: string): string =>
    `// Mine.\n{ "imports": { "glomers/testing": "${url}" } }\n`;
  const chosen = "../glomers/workbench/testing.ts";
  for (
    const [before, after] of [
      ["file:///old/workbench/testing.ts", TESTING_URL],
      [chosen, chosen],
    ]
  ) {
    using folder = folderWith({
      ...Object.fromEntries(projectTemplate("typescript")),
      "deno.json": configWith(before),
    });
    const { code, out } = await glomers("refresh", folder.path);
    assert.equal(code, 0);
    assert.equal(textOf(folder.path, "deno.json"), configWith(after));
    assert.equal(out.includes("deno.json"), before !== after);
  }
});
