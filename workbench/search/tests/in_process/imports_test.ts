/** Tests the imports that fail. The matrix has the programs that must load. */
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

const ECHO_FLAGS =
  "simulate -w echo --time-limit 1 --seed 1 --no-report --program";

/** Returns a project with a package, and a module `b` for its node. */
const withPackage = (b: string) =>
  project({
    "package.json": '{ "dependencies": { "shapes": "1.0.0" } }',
    "node_modules/shapes/package.json":
      '{ "name": "shapes", "version": "1.0.0" }',
    "src/b.ts": b,
  });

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
