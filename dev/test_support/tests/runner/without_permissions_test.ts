import assert from "node:assert/strict";
import { findSnapshotFiles, findTestFiles } from "../../runner/list_tests.ts";
import { snapshotFiles } from "../../runner/snapshot_files.ts";
import { testFiles } from "../../runner/test_files.ts";
import { isDenial } from "../../runner/without_permissions.ts";

const RUNNER = import.meta.resolve("../../runner/without_permissions.ts");
const FILE_LOCK = import.meta.resolve("../../../../lib/file_lock.ts");

Deno.test("without permissions: the generated list has every test file", () => {
  assert.deepEqual(
    Object.keys(testFiles),
    findTestFiles(),
    "dev/test_runner/test_files.ts is out of date. Run deno task test:list.",
  );
});

Deno.test("without permissions: the generated list has every snapshot file", () => {
  assert.deepEqual(
    Object.keys(snapshotFiles).toSorted(),
    findSnapshotFiles(),
    "dev/test_runner/snapshot_files.ts is out of date. Run deno task test:list.",
  );
});

Deno.test("without permissions: a denial is recognized when another error wraps it", () => {
  const denial = new Deno.errors.NotCapable(
    'Requires env access to "HOME", run again with the --allow-env flag',
  );
  assert.ok(isDenial(denial));
  assert.ok(isDenial(new Error(`cannot start: ${denial.message}`)));
  assert.ok(isDenial(new Error("cannot start", { cause: denial })));
  assert.ok(!isDenial(new Deno.errors.PermissionDenied("os error 13")));
  assert.ok(!isDenial(undefined));
});

Deno.test("without permissions: only denied tests are ignored, and failures are reported", async () => {
  const source = `
    import { registerWithoutPermissions } from "${RUNNER}";
    import { lockFile } from "${FILE_LOCK}";
    const denied = () => void Deno.env.get("HOME");
    const broken = () => { throw new Error("a bug"); };
    await registerWithoutPermissions({
      "tests/mixed_test.ts": async () => {
        Deno.test("passes", () => {});
        Deno.test({ name: "denied" }, denied);
        Deno.test({ name: "disabled", ignore: true, fn: broken });
        Deno.test(broken);
        Deno.test("denied in lib", () => void lockFile("lock", 0));
      },
      "tests/denied_test.ts": async () => denied(),
      "tests/broken_test.ts": async () => broken(),
      "tests/lib/denied_test.ts": async () => denied(),
      "tests/kafka_test.ts": async () => Deno.test("solution", denied),
    });`;
  const file = await Deno.makeTempFile({ suffix: ".js" });
  try {
    await Deno.writeTextFile(file, source);
    const { code, stdout } = await new Deno.Command(Deno.execPath(), {
      args: ["test", "--no-config", "--no-check", file],
      env: { NO_COLOR: "1" },
    }).output();
    const lines = new TextDecoder().decode(stdout)
      .matchAll(/^ *(.+) \.\.\. (ok|ignored|FAILED)/gm);
    const outcomes = [...lines].map(([, name, outcome]) => [name, outcome]);
    const [hint] = outcomes.pop() ?? [];
    assert.match(hint, /`deno test -A` runs the rest/);
    assert.deepEqual(Object.fromEntries(outcomes), {
      "passes": "ok",
      "denied": "ignored",
      "disabled": "ignored",
      "broken": "FAILED",
      "denied in lib": "FAILED",
      "tests/mixed_test.ts": "FAILED",
      "tests/denied_test.ts": "ignored",
      "tests/broken_test.ts": "FAILED",
      "tests/lib/denied_test.ts": "FAILED",
      "solution": "FAILED",
      "tests/kafka_test.ts": "FAILED",
    });
    assert.equal(code, 1);
  } finally {
    await Deno.remove(file);
  }
});
