import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { groupByThread } from "../../runner/threads.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { needs } from "@glomers/test-support";

const main = fileURLToPath(
  new URL("../../runner/run_tests.ts", import.meta.url),
);

Deno.test("run_tests: each file is assigned to one thread, and browser tests run first", () => {
  const paths = Array.from({ length: 50 }, (_, i) => `tests/a${i}_test.ts`);
  const all = [...paths, "tests/the_page_test.ts"];
  const threads = groupByThread(all);
  assert.deepEqual(threads[0], ["tests/the_page_test.ts"]);
  assert.ok(threads.length < 10);
  assert.deepEqual(threads.flat().toSorted(), all.toSorted());
});

Deno.test("run_tests: no thread is started for a few remaining files", () => {
  for (let count = 100; count < 500; count += 7) {
    const paths = Array.from({ length: count }, (_, i) => `a${i}_test.ts`);
    const sizes = groupByThread(paths).map(({ length }) => length);
    assert.ok(Math.min(...sizes) > Math.max(...sizes) / 2, `${sizes}`);
  }
});

Deno.test(
  "run_tests: only the named files run, and their results are reported",
  needs("slow"),
  async () => {
    const folder = await Deno.makeTempDir();
    try {
      for (const [name, code] of [["right", 0], ["wrong", 1]] as const) {
        const path = `${folder}/${name}_test.ts`;
        await Deno.writeTextFile(
          path,
          `Deno.test("${name}", () => { if (${code}) throw new Error("oh"); });`,
        );
        const ended = await new Deno.Command(Deno.execPath(), {
          args: ["run", ...LOCK_FLAGS, "--allow-all", main, path],
          env: { NO_COLOR: "1" },
        }).output();
        const text = new TextDecoder().decode(ended.stdout);
        assert.equal(ended.code, code, text);
        assert.match(text, /^(ok \| 1|FAILED \| 0) passed/m);
      }
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);
