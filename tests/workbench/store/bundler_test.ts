import assert from "node:assert/strict";
import { bundle, type Entry } from "../../../workbench/store/bundle.ts";

for (
  const [entry, packages] of [
    ["report", ["preact", "uplot", "core-js"]],
    ["app", ["preact"]],
    ["editor", ["@codemirror/view", "style-mod"]],
    ["worker", ["sucrase", "acorn", "pure-rand"]],
  ] as const
) {
  Deno.test(`bundler: ${entry} has the licences of all packages in it`, () => {
    const code = bundle(entry);
    const licences = code.slice(code.lastIndexOf("/*! ") + "/*".length);
    const names = [...licences.matchAll(/^(\S+) \d+\.\d+\.\d\S*, /gm)]
      .map(([, name]) => name);
    for (const name of packages) assert.ok(names.includes(name), name);
    const texts = licences.match(/copyright.* \d{4}/gi) ?? [];
    assert.ok(texts.length >= names.length, `${texts.length} of ${names}`);
    assert.match(licences, /^[^*]*(?:\*[^/][^*]*)*\*\/\n$/, "one comment");
  });
}

Deno.test("bundler: what two want at once is whole for both, and what is old goes", async () => {
  const kept = Deno.makeTempDirSync();
  const entry: Entry = "editor";
  try {
    Deno.writeTextFileSync(`${kept}/0123456789abcdef-${entry}.js`, "old");
    const script = `
      import { bundle } from ${
      JSON.stringify(import.meta.resolve("../../../workbench/store/bundle.ts"))
    };
      bundle(${JSON.stringify(entry)}, ${JSON.stringify(kept)});`;
    const started = Array.from(
      { length: 2 },
      () =>
        new Deno.Command(Deno.execPath(), {
          args: ["eval", "--quiet", script],
          cwd: new URL("../../../", import.meta.url),
        }).output(),
    );
    for (const { success, stderr } of await Promise.all(started)) {
      assert.ok(success, new TextDecoder().decode(stderr));
    }
    const files = Array.from(Deno.readDirSync(kept), ({ name }) => name);
    const [made, ...others] = files.filter((name) => name.endsWith(".js"));
    assert.match(made, /^[0-9a-f]{16}-editor\.js$/);
    assert.deepEqual(others, []);
    assert.notEqual(Deno.readTextFileSync(`${kept}/${made}`), "old");
  } finally {
    Deno.removeSync(kept, { recursive: true });
  }
});
