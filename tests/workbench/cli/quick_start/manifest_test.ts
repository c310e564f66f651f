/** Checks that every change to a source makes the cached bundle outdated. */
import assert from "node:assert/strict";
import {
  type Manifest,
  readCurrentManifest,
  RETRY_DELAY,
  stampOf,
} from "../../../../workbench/cli/quick_start/manifest.ts";
import { CheckFolder } from "../../../support/check_command.ts";

/** Writes a source file and a manifest that describes it. */
function prepare(folder: CheckFolder, fields: Partial<Manifest> = {}) {
  const source = `${folder.write("source.ts", "1").path}/source.ts`;
  Deno.utimeSync(source, 1, 1);
  const manifest: Manifest = {
    deno: Deno.version.deno,
    time: 0,
    stamps: { [source]: stampOf(source) },
    bundle: "check-0",
    ...fields,
  };
  folder.write("check.json", JSON.stringify(manifest));
  return { source, path: `${folder.path}/check.json` };
}

const changes: Record<string, (source: string, manifest: string) => void> = {
  "an edit that keeps the size": (source) =>
    Deno.writeTextFileSync(source, "2\n"),
  "a replacement with the same size and time": (source) => {
    Deno.writeTextFileSync(`${source}.new`, "2\n");
    Deno.utimeSync(`${source}.new`, 1, 1);
    Deno.renameSync(`${source}.new`, source);
  },
  "a deleted source": (source) => Deno.removeSync(source),
  "a truncated manifest": (_, manifest) => Deno.truncateSync(manifest, 10),
};

for (const [name, change] of Object.entries(changes)) {
  Deno.test(`the bundle is outdated after ${name}`, () => {
    using folder = new CheckFolder();
    const { source, path } = prepare(folder);
    assert.equal(readCurrentManifest(path)?.bundle, "check-0");
    change(source, path);
    assert.equal(readCurrentManifest(path), undefined);
  });
}

Deno.test("the bundle of another version of Deno is outdated", () => {
  using folder = new CheckFolder();
  const { path } = prepare(folder, { deno: "2.0.0" });
  assert.equal(readCurrentManifest(path), undefined);
});

Deno.test("a failed build is tried again only after a delay", () => {
  using folder = new CheckFolder();
  const { path } = prepare(folder, { bundle: undefined, failure: "offline" });
  assert.equal(readCurrentManifest(path, RETRY_DELAY - 1)?.failure, "offline");
  assert.equal(readCurrentManifest(path, RETRY_DELAY), undefined);
});
