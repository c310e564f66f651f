/** Checks that runs stored by earlier releases still open without loss. */
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type CheckResult } from "@glomers/checkers/history";
import { type TestResult } from "@glomers/cluster";
import { CheckFolder } from "@glomers/test-support/system";
import { storedOptions } from "../../api/mod.ts";
import { readStoredRun } from "../../stored_run.ts";
import { needs } from "@glomers/test-support";
import { latestRun } from "../../links.ts";

const root = fileURLToPath(new URL("../../../../", import.meta.url));
const linKv = `${root}tests/released/9ad586c/lin-kv`;

const runs = [
  { of: "79bc596", name: "txn-rw-register", operations: 41, messages: 117 },
  { of: "79bc596", name: "broadcast", operations: 22, messages: 90 },
  { of: "9ad586c", name: "lin-kv", operations: 21, messages: 158 },
  { of: "d4a792c", name: "lin-kv", operations: 45, messages: 278 },
  { of: "d4a792c", name: "broadcast", operations: 19, messages: 98 },
  { of: "10443e1e", name: "lin-kv", operations: 52, messages: 324 },
  { of: "10443e1e", name: "broadcast", operations: 21, messages: 103 },
  { of: "ba08fa6a", name: "lin-kv", operations: 49, messages: 308 },
  { of: "ba08fa6a", name: "broadcast", operations: 18, messages: 89 },
  { of: "44478b2c", name: "lin-kv", operations: 46, messages: 298 },
  { of: "44478b2c", name: "broadcast", operations: 18, messages: 93 },
  { of: "f77e98e1", name: "lin-kv", operations: 49, messages: 302 },
  { of: "f77e98e1", name: "broadcast", operations: 18, messages: 101 },
  { of: "abb4aac6", name: "lin-kv", operations: 51, messages: 358 },
  { of: "abb4aac6", name: "broadcast", operations: 13, messages: 75 },
  { of: "126f4e3e", name: "lin-kv", operations: 44, messages: 290 },
  { of: "126f4e3e", name: "broadcast", operations: 20, messages: 103 },
  { of: "a860d343", name: "lin-kv", operations: 50, messages: 346 },
  { of: "a860d343", name: "broadcast", operations: 18, messages: 101 },
  { of: "fb65787c", name: "lin-kv", operations: 50, messages: 306 },
  { of: "fb65787c", name: "broadcast", operations: 20, messages: 87 },
  { of: "b8b60d52", name: "lin-kv", operations: 41, messages: 274 },
  { of: "b8b60d52", name: "broadcast", operations: 17, messages: 83 },
  { of: "378cadff", name: "lin-kv", operations: 44, messages: 280 },
  { of: "378cadff", name: "broadcast", operations: 15, messages: 83 },
  { of: "4542b9c6", name: "lin-kv", operations: 45, messages: 274 },
  { of: "4542b9c6", name: "broadcast", operations: 17, messages: 92 },
  { of: "8c730837", name: "lin-kv", operations: 47, messages: 302 },
  { of: "8c730837", name: "broadcast", operations: 17, messages: 85 },
  { of: "828c8ef9", name: "lin-kv", operations: 47, messages: 302 },
  { of: "828c8ef9", name: "broadcast", operations: 18, messages: 109 },
  { of: "4a8975e0", name: "lin-kv", operations: 46, messages: 290 },
  { of: "4a8975e0", name: "broadcast", operations: 17, messages: 111 },
];

for (const [i, { of, name, operations, messages }] of runs.entries()) {
  Deno.test(
    `released: a run of ${of} renders fully and keeps its verdict, ${name}`,
    needs(i > 0 && "slow"),
    async () => {
      const folder = `${root}tests/released/${of}/${name}`;
      const run = await readStoredRun(folder);
      const resultsIn = (folder: string): TestResult =>
        JSON.parse(Deno.readTextFileSync(`${folder}/results.json`));
      const then = resultsIn(folder);
      // Reading adds a note if any part of the run is missing.
      assert.deepEqual([run.valid, run.notes], [true, then.notes ?? []]);
      assert.equal(run.operations.length, operations);
      assert.equal(run.messages?.count, messages);

      using desk = new CheckFolder();
      const { code, out } = await desk.check(folder, "--no-report");
      assert.equal(code, 0, out);
      const now = resultsIn(latestRun(`${desk.path}/store`)!);
      assert.partialDeepStrictEqual(
        now.workload,
        withoutEmptyExplanation(then.workload),
      );
      assert.partialDeepStrictEqual(
        now.stats,
        withoutEmptyExplanation(then.stats),
      );
    },
  );
}

/** Drops an empty explanation, which the first release included in results. */
function withoutEmptyExplanation(
  { explanation, ...result }: CheckResult,
): Partial<CheckResult> {
  return (explanation ?? []).length === 0 ? result : { ...result, explanation };
}

Deno.test("released: a history truncated by a kill is not treated as complete", async () => {
  const folder = await Deno.makeTempDir();
  try {
    cpSync(linKv, folder, { recursive: true });
    const history = await Deno.readTextFile(`${folder}/history.jsonl`);
    const half = history.split("\n").slice(0, 20).join("\n");
    await Deno.writeTextFile(`${folder}/history.jsonl`, half);
    const { notes } = await readStoredRun(folder);
    assert.match(
      notes.join(),
      /history is truncated: it has \d+ of 21 operations/,
    );
    using desk = new CheckFolder();
    const { code, err } = await desk.checkInProcess(folder, "--no-report");
    assert.equal(code, 2);
    assert.match(err, /history is truncated: it has \d+ of 21 operations/);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("released: a run in a newer format is rejected with the reason", async () => {
  const folder = await Deno.makeTempDir();
  try {
    cpSync(linKv, folder, { recursive: true });
    const results = JSON.parse(
      await Deno.readTextFile(`${folder}/results.json`),
    );
    const later = JSON.stringify({ ...results, format: 1000 });
    await Deno.writeTextFile(`${folder}/results.json`, later);
    await assert.rejects(
      readStoredRun(folder),
      /format 1000.* upgrade glomers/,
    );
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("released: a check stored by 9ad586c distinguishes the input format from the storage format", () => {
  const checkOptions = { workload: "bank", own: {}, file: "history.edn" };
  assert.deepEqual(
    storedOptions({ ...checkOptions, format: "edn" }),
    checkOptions,
  );
});
