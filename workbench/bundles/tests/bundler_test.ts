import assert from "node:assert/strict";
import { bundle, type BundleEntry } from "../bundle.ts";
import { needs } from "@glomers/test-support";

for (
  const [entry, packages] of [
    ["report", ["preact", "uplot", "core-js"]],
    ["app", ["preact"]],
    ["editor", ["@codemirror/view", "style-mod"]],
    ["worker", ["sucrase", "acorn", "pure-rand"]],
  ] as const
) {
  Deno.test(
    `bundler: ${entry} includes the licenses of all its packages`,
    needs("slow"),
    () => {
      const code = bundle(entry);
      const licenses = code.slice(code.lastIndexOf("/*! ") + "/*".length);
      const names = [...licenses.matchAll(/^(\S+) \d+\.\d+\.\d\S*, /gm)]
        .map(([, name]) => name);
      for (const name of packages) assert.ok(names.includes(name), name);
      const texts = licenses.split(/^\S+ \d+\.\d+\.\d\S*, /m).slice(1);
      for (const [i, text] of texts.entries()) {
        assert.match(text, /copyright\s+notice/i, names[i]);
      }
      assert.match(licenses, /^[^*]*(?:\*[^/][^*]*)*\*\/\n$/, "one comment");
    },
  );
}

Deno.test(
  "bundler: concurrent builds both succeed, and share one build",
  needs("slow"),
  async () => {
    const cacheFolder = Deno.makeTempDirSync();
    const entry: BundleEntry = "editor";
    try {
      const script = `
      import { bundle } from ${
        JSON.stringify(
          import.meta.resolve("../../../workbench/bundles/bundle.ts"),
        )
      };
      bundle(${JSON.stringify(entry)}, ${JSON.stringify([cacheFolder])});`;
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
      const builds = [...Deno.readDirSync(cacheFolder)]
        .filter(({ isDirectory }) => isDirectory);
      assert.equal(builds.length, 1);
    } finally {
      Deno.removeSync(cacheFolder, { recursive: true });
    }
  },
);
