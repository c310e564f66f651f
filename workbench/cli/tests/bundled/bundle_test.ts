/** Builds the bundles of the commands, and compares them with the sources. */
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { cachedBundle } from "@glomers/bundles";
import { checkRecipe, simulationRecipe } from "../../bundled/recipes.ts";
import { CheckFolder } from "@glomers/test-support/system";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { needs } from "@glomers/test-support";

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

Deno.test(
  "the bundle of check behaves like the sources",
  needs("slow"),
  async (test) => {
    using folder = new CheckFolder();
    const manifest = cachedBundle(checkRecipe(BUILD_TIMEOUT), [folder.path]);
    assert.ok(manifest?.script, manifest?.failure);
    const { inputs, script } = manifest;

    await test.step("no module depends on its own location", () => {
      const located = Object.keys(inputs)
        .filter((file) =>
          !/(bundled\/recipes|bundles\/installation)\.ts$/.test(file)
        )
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

    await test.step("a valid history loads only node:path", async () => {
      folder.write(
        "watched.js",
        'import { registerHooks } from "node:module";',
        "const loaded = new Set();",
        "registerHooks({",
        "  resolve: (name, context, next) => (loaded.add(name), next(name, context)),",
        "});",
        "// Deno loads node:process on the first access to this global.",
        "const real = process;",
        'Object.defineProperty(globalThis, "process", {',
        '  get: () => (loaded.add("node:process"), real),',
        "});",
        "const exit = Deno.exit;",
        "Deno.exit = (code) => (console.log([...loaded].join(' ')), exit(code));",
        `const { tryCheck } = await import(String(${JSON.stringify(script)}));`,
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
      assert.deepEqual(text.match(/node:\w+/g), ["node:path"]);
    });
  },
);

Deno.test(
  "the bundle of simulate behaves like the sources",
  needs("slow"),
  async () => {
    using folder = new CheckFolder();
    const manifest = cachedBundle(simulationRecipe(BUILD_TIMEOUT), [
      folder.path,
    ]);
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
  },
);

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
