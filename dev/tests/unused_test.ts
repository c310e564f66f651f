/** Tests `.ci/unused` on a small workspace. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { assertMentions, needs } from "@glomers/test-support";
import { folderWith } from "@glomers/test-support/system";

const SCRIPT = fileURLToPath(new URL("../../.ci/unused", import.meta.url));

const WORKSPACE: Readonly<Record<string, string>> = {
  "package.json": "{}",
  "deno.json": '{ "workspace": ["./part"] }',
  "main.ts": 'import { used } from "@example/part"; console.log(used);',
  "part/deno.json":
    '{ "name": "@example/part", "exports": { ".": "./mod.ts" } }',
  "part/mod.ts": "export const used = 1;",
};

function check(
  files: Readonly<Record<string, string>>,
): { code: number; output: string } {
  using folder = folderWith({ ...WORKSPACE, ...files });
  const { code, stdout, stderr } = new Deno.Command(SCRIPT, {
    cwd: folder.path,
  }).outputSync();
  const decoder = new TextDecoder();
  return { code, output: decoder.decode(stdout) + decoder.decode(stderr) };
}

Deno.test(
  "unused: an import by a package's name counts as a use",
  needs("slow"),
  () => {
    const { code, output } = check({});
    assert.equal(code, 0, output);
  },
);

Deno.test(
  "unused: a needless export and an unused file fail",
  needs("slow"),
  () => {
    const { code, output } = check({
      "part/mod.ts": "export const needless = 1; export const used = needless;",
      "part/orphan.ts": "console.log(1);",
    });
    assert.equal(code, 1, output);
    assertMentions(output, "needless", "part/orphan.ts");
  },
);
