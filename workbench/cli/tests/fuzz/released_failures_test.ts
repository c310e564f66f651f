/** Checks that the failures saved by earlier releases still work. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { RELEASES } from "@glomers/solutions/releases";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const root = fileURLToPath(new URL("../../../../", import.meta.url));

/** Saved failures exist since 1.1.0. */
const releases = RELEASES.slice(RELEASES.indexOf("f77e98e1"));
const searches = [
  {
    workload: "broadcast",
    program: "lessons/broadcast/1_tell_all.ts",
    faults: ["--nemesis=partition"],
  },
  {
    workload: "g-counter",
    program: "lessons/counter/1_read_then_write.ts",
    faults: [],
  },
];

/** Runs a search that tries the saved failures and one random run. */
const fuzz = (cwd: string, flags: readonly string[]) =>
  spawnSync(`${root}run.sh`, [
    "fuzz",
    ...flags,
    "--seed=saved",
    "--runs=1",
    "--shrink-runs=0",
    "--no-report",
    "--json",
  ], { cwd, encoding: "utf8" });

for (const commit of releases) {
  for (const { workload, program, faults } of searches) {
    Deno.test(
      `released: a ${workload} failure saved by ${commit} still fails`,
      needs("slow"),
      () => {
        using folder = folderWith({});
        const { status, stdout, stderr } = fuzz(folder.path, [
          `--workload=${workload}`,
          `--program=${root}${program}`,
          `--failures-dir=${root}tests/released/${commit}/saved/${workload}`,
          ...faults,
        ]);
        assert.equal(status, 1, stderr);
        const { savedFailures, reproduced } = JSON.parse(stdout);
        assert.equal(savedFailures[0].status, "failed");
        assert.equal(reproduced, true);
      },
    );
  }
}

Deno.test(
  "released: failures saved by 1.2.0 pass with a correct node, and share one note",
  needs("slow"),
  () => {
    const saved = Deno.readTextFileSync(
      `${root}tests/released/abb4aac6/saved/broadcast/lost-53b628d8.json`,
    );
    using folder = folderWith({ "a.json": saved, "b.json": saved });
    const { status, stdout } = fuzz(folder.path, [
      "--workload=broadcast",
      `--program=${root}broadcast.ts`,
      "--nemesis=partition",
      "--failures-dir=.",
    ]);
    assert.equal(status, 0, stdout);
    const { savedFailures: [a, b], notes } = JSON.parse(stdout);
    assert.deepEqual([a.status, b.status], ["passed", "passed"]);
    assert.equal(notes.join().match(/--disk-size/g).length, 1);
  },
);
