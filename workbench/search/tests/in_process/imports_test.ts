/** Tests the imports of TypeScript projects, in a test and in the command. */
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { assertMentions, needs } from "@glomers/test-support";
import { folderWith, glomers } from "@glomers/test-support/system";
import { TestCluster } from "../../api/testing.ts";

const PROJECT = {
  "base.json": `{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }`,
  "tsconfig.json": `{ "extends": "./base.json", /* A comment */ }`,
  "src/a.ts": `export { b as a } from "./b";`,
  "src/b.ts": `export { c as b } from "./folder";`,
  "src/folder/index.ts": `export { d as c } from "@/d.js";`,
  "src/d.ts": "export const d = <T>(value: T): T => value;",
  "src/node.ts": `import { a } from "./a.js";
    export default (node) =>
      node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo: a(echo) }) });`,
};

function project(changes: Record<string, string> = {}) {
  const folder = folderWith({});
  for (const [name, text] of Object.entries({ ...PROJECT, ...changes })) {
    Deno.mkdirSync(dirname(join(folder.path, name)), { recursive: true });
    Deno.writeTextFileSync(join(folder.path, name), text);
  }
  return Object.assign(folder, { main: join(folder.path, "src/node.ts") });
}

Deno.test("imports: a test loads what TypeScript resolves", async () => {
  using files = project();
  const cluster = await TestCluster.load(pathToFileURL(files.main));
  const reply = await cluster.request("n0", { type: "echo", echo: 7 }).first();
  assert.equal(reply?.echo, 7);
});

Deno.test("imports: a failure names the importing file and the specifier", async () => {
  for (const specifier of ["./absent.js", "@/absent", "."]) {
    using files = project({ "src/b.ts": `export { b } from "${specifier}";` });
    await assert.rejects(
      TestCluster.load(pathToFileURL(files.main)),
      ({ message }: Error) =>
        message.includes(
          `${join("src/b.ts")}, line 1: cannot import "${specifier}"`,
        ),
    );
  }
});

Deno.test("imports: --program loads them too", needs("slow"), async () => {
  using files = project();
  const flags = "simulate -w echo --time-limit 1 --no-report --program";
  const { code, out } = await glomers(...flags.split(" "), files.main);
  assert.equal(code, 0, out);
});

const ECHO_FLAGS =
  "simulate -w echo --time-limit 1 --seed 1 --no-report --program";

/** Returns a project with a CommonJS package, and a module `b` for its node. */
const withPackage = (b: string) =>
  project({
    "package.json": '{ "dependencies": { "shapes": "1.0.0" } }',
    "node_modules/shapes/package.json":
      '{ "name": "shapes", "version": "1.0.0" }',
    // The clone has a package of this name too.
    "node_modules/acorn/package.json":
      '{ "name": "acorn", "version": "0.0.1" }',
    "node_modules/acorn/index.js": "exports.same = (value) => value;",
    "node_modules/shapes/lib/model/index.js":
      'exports.b = require("acorn").same;',
    "src/b.ts": b,
  });

Deno.test(
  "imports: a folder in a package loads, with the project's own dependencies",
  needs("slow"),
  async () => {
    using files = withPackage('export { b } from "shapes/lib/model";');
    const { code, out, err } = await glomers(
      ...ECHO_FLAGS.split(" "),
      files.main,
    );
    assert.equal(code, 0, out + err);
  },
);

Deno.test(
  "imports: a module that cannot load is named, and is no forbidden resource",
  needs("slow"),
  async () => {
    const sources = {
      "shapes/absent": 'export { b } from "shapes/absent";',
      "../package.json": `import { createRequire } from "node:module";
        export const b = createRequire(import.meta.url)("../package.json");`,
    };
    for (const [specifier, source] of Object.entries(sources)) {
      using files = withPackage(source);
      const { code, out, err } = await glomers(
        ...ECHO_FLAGS.split(" "),
        files.main,
      );
      assert.equal(code, 2);
      assertMentions(out + err, `"${specifier}"`, "`import`");
      assert.doesNotMatch(out + err, /resource/);
    }
  },
);
