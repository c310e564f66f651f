import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { findSnapshotTests } from "../runner/rewrite_snapshots.ts";
import { assertFileText, assertSnapshot } from "../assertions/snapshot.ts";

Deno.test("snapshots: a file is written only in rewrite mode", () => {
  const folder = Deno.makeTempDirSync();
  try {
    const file = pathToFileURL(`${folder}/area/name.txt`);
    assert.throws(() => assertFileText(file, "a\n", false), /does not exist/);
    assertFileText(file, "a\nold line\n", true);
    assertFileText(file, "a\nold line\n", false);
    assert.throws(
      () => assertFileText(file, "a\nnew line\n", false),
      /new line[^]*old line/,
    );
    assert.equal(Deno.readTextFileSync(file), "a\nold line\n");
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
});

Deno.test("snapshots: a name must stay inside the snapshot folder", () => {
  for (const name of ["../name", "/name", "two words", ""]) {
    assert.throws(
      () => assertSnapshot(import.meta.url, name, "text"),
      TypeError,
    );
  }
});

Deno.test("snapshots: the tests that use them are found by their imports", () => {
  const names = findSnapshotTests().map((path) => path.split("/").at(-1));
  assert.ok(names.includes("golden_test.ts"));
  assert.ok(!names.includes("slowest_test.ts"));
});
