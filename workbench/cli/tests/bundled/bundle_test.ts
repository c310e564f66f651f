/** Builds the bundles of the commands, and compares them with the sources. */
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { cachedBundle } from "@glomers/bundles";
import { checkRecipe, simulationRecipe } from "../../bundled/build.ts";
import * as quickFs from "../../bundled/builtins/fs.ts";
import * as quickPath from "../../bundled/builtins/path.ts";
import { CheckFolder } from "@glomers/test-support/system";
import { TRIES_ALL } from "@glomers/test-support";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

/** A time limit that a busy machine does not reach, in ms. */
const BUILD_TIMEOUT = 600_000;

/** Runs a module, and returns its output and stored files without run names. */
async function outcomeOf(folder: string, module: string, args: string[]) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      `--config=${ROOT}deno.json`,
      ...LOCK_FLAGS,
      "--allow-all",
      "--quiet",
      module,
      ...args,
    ],
    cwd: folder,
    env: { GLOMERS_NO_BUNDLE: "1" },
  }).output();
  const text = [stdout, stderr].map((bytes) => new TextDecoder().decode(bytes));
  const files = ["history.jsonl", "test.json", "results.json", "../.gitignore"]
    .map((name) =>
      Deno.readTextFileSync(path.join(folder, "store/latest", name))
        // The source map of a bundle gives other columns in a stack trace.
        .replaceAll(/(?<=\.ts:\d+):\d+/g, "")
    );
  Deno.removeSync(`${folder}/store`, { recursive: true });
  return { code, files, text: text.join("").replaceAll(/[\dT.-]+Z-\d+/g, "") };
}

Deno.test("the bundle of check behaves like the sources", async (test) => {
  using folder = new CheckFolder();
  const manifest = cachedBundle(checkRecipe(BUILD_TIMEOUT), [folder.path]);
  assert.ok(manifest?.script, manifest?.failure);
  const { inputs, script } = manifest;

  await test.step("no module depends on its own location", () => {
    const located = Object.keys(inputs)
      .filter((file) => !file.endsWith("bundled/build.ts"))
      .filter((file) =>
        /import\.meta\.(url|dirname|filename|resolve)/
          .test(Deno.readTextFileSync(file))
      );
    assert.deepEqual(located, []);
  });

  await test.step("an invalid CSV history has the same result", async () => {
    folder.write(
      "main.js",
      `import { tryCheck } from ${JSON.stringify(script)};`,
      "await tryCheck(Deno.args);",
    ).write(
      "stale.csv",
      "process,type,f,value",
      "0,invoke,write,1",
      "0,ok,write,1",
      "0,invoke,read,",
      "0,ok,read,2",
    );
    const args = ["stale.csv", "--model", "register", "--no-report"];
    const bundled = await outcomeOf(folder.path, "main.js", args);
    assert.equal(bundled.code, 1);
    assert.deepEqual(
      bundled,
      await outcomeOf(folder.path, `${ROOT}glomers.ts`, ["check", ...args]),
    );
  });

  await test.step("a valid history loads no slow node: module", async () => {
    folder.write(
      "watched.js",
      `import { tryCheck } from ${JSON.stringify(script)};`,
      "const load = process.getBuiltinModule;",
      "process.getBuiltinModule = (name) => {",
      "  console.log(name);",
      "  return load(name);",
      "};",
      "await tryCheck(Deno.args);",
    ).write(
      "valid.jsonl",
      '{"process":0,"type":"invoke","f":"write","value":1}',
      '{"process":0,"type":"ok","f":"write","value":1}',
      '{"process":0,"type":"invoke","f":"read","value":null}',
      '{"process":0,"type":"ok","f":"read","value":1}',
    );
    const args = ["valid.jsonl", "--model", "register", "--no-report"];
    const { code, text } = await outcomeOf(folder.path, "watched.js", args);
    assert.equal(code, 0, text);
    assert.doesNotMatch(text, /^node:/m);
  });
});

Deno.test("the bundle of simulate behaves like the sources", {
  ignore: !TRIES_ALL,
}, async () => {
  using folder = new CheckFolder();
  const manifest = cachedBundle(simulationRecipe(BUILD_TIMEOUT), [folder.path]);
  assert.ok(manifest?.script, manifest?.failure);
  folder.write(
    "main.js",
    `import { main } from ${JSON.stringify(manifest.script)};`,
    "await main(Deno.args);",
  ).write(
    "node.ts",
    'import { type Node } from "glomers";',
    "export default (node: Node) =>",
    '  node.serve("echo", { echo: () => node.send(undefined!, { type: "a" }) });',
  );
  const args = "simulate -w echo --program node.ts --time-limit 1 --seed 1 " +
    "--no-report";
  const bundled = await outcomeOf(folder.path, "main.js", args.split(" "));
  assert.equal(bundled.code, 1, bundled.text);
  // The library throws the error, but the finding names the program's line.
  assert.match(bundled.text, /node\.ts:3\b/);
  assert.deepEqual(
    bundled,
    await outcomeOf(folder.path, `${ROOT}glomers.ts`, args.split(" ")),
  );
});

Deno.test("a build that times out leaves a record but no bundle", () => {
  using folder = new CheckFolder();
  const manifest = cachedBundle(checkRecipe(1), [folder.path]);
  assert.match(`${manifest?.failure}`, /ETIMEDOUT/);
  assert.equal(manifest?.script, undefined);
  assert.deepEqual(fs.readdirSync(folder.path).sort(), [
    "check.json",
    "check.json.lock",
  ]);
});

Deno.test("the replacement of node:path agrees with the original", () => {
  const paths = ["", ".", "..", "/", "a", "a/", "/a//b/../c", "a\\b", "c:/d"];
  for (const from of paths) {
    assert.equal(quickPath.basename(from), path.basename(from));
    for (const to of paths) {
      assert.equal(quickPath.resolve(from, to), path.resolve(from, to));
      assert.equal(quickPath.relative(from, to), path.relative(from, to));
    }
  }
});

Deno.test("the replacement of node:fs throws the errors of the original", () => {
  using folder = new CheckFolder().write("file");
  const below = `${folder.path}/file/below`;
  const actions: ((files: typeof quickFs | typeof fs) => unknown)[] = [
    (files) => files.openSync(below, "a"),
    (files) => files.readdirSync(below, { withFileTypes: true }),
    (files) => files.mkdirSync(below, { recursive: true }),
    (files) => files.writeFileSync(below, ""),
    (files) => files.symlinkSync("target", `${folder.path}/file`),
    (files) => files.rmSync(folder.path, { force: true }),
  ];
  for (const action of actions) {
    const [actual, expected] = [quickFs, fs].map((files) => {
      try {
        return action(files);
      } catch (error) {
        return `${error}`;
      }
    });
    assert.ok(`${expected}`.includes(folder.path));
    assert.equal(actual, expected);
  }
});
