/** Starts a copy of the launcher with a bundle that fails to load. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { type Manifest, stampOf } from "@glomers/bundles/manifest";
import { folderWith } from "@glomers/test-support/system";

const LAUNCHER = Object.fromEntries(
  ["run_bundled.ts", "key.ts", "load.ts"].map((name) => [
    `workbench/cli/bundled/${name}`,
    Deno.readTextFileSync(new URL(`../../bundled/${name}`, import.meta.url)),
  ]),
);

async function checkWith(
  bundle: string,
): Promise<{ code: number; text: string }> {
  const dependency = "@glomers/bundles/manifest";
  using folder = folderWith({
    ...LAUNCHER,
    "deno.json": JSON.stringify({
      imports: { [dependency]: import.meta.resolve(dependency) },
    }),
    ".deno/bundles/entry.js": bundle,
    "main.js": `const launcher = "./workbench/cli/bundled/run_bundled.ts";
      await (await import(launcher)).tryRunBundled(["check"]);
      console.log("sources");`,
  });
  const entry = `${join(folder.path, "workbench/cli/bundled")}/entry.ts`;
  const script = join(folder.path, ".deno/bundles/entry.js");
  const manifest: Manifest = {
    deno: Deno.version.deno,
    time: 0,
    inputs: { [entry]: stampOf(entry) },
    outputs: { [script]: stampOf(script) },
    script,
  };
  Deno.writeTextFileSync(
    `${folder.path}/.deno/bundles/check.json`,
    JSON.stringify(manifest),
  );
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "--allow-all", "main.js"],
    cwd: folder.path,
    env: { GLOMERS_NO_BUNDLE: "" },
  }).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

Deno.test("an error in a bundle is reported with exit code 2", async () => {
  const { code, text } = await checkWith('throw new Error("planted");');
  assert.equal(code, 2, text);
  assert.match(text, /planted.*GLOMERS_NO_BUNDLE=1/s);
});

Deno.test("the sources replace a bundle that is deleted while it loads", async () => {
  assert.deepEqual(
    await checkWith(
      'Deno.removeSync(import.meta.filename); throw new Error("deleted");',
    ),
    { code: 0, text: "sources\n" },
  );
});
