/** Checks that the failures saved by earlier releases still find their bugs. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { folderWith, needs } from "@glomers/test-support/system";

const root = fileURLToPath(new URL("../../", import.meta.url));

const releases = ["f77e98e1", "abb4aac6", "126f4e3e"];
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

for (const commit of releases) {
  for (const { workload, program, faults } of searches) {
    Deno.test(
      `released: a ${workload} failure saved by ${commit} still fails`,
      needs("TRIES=all"),
      () => {
        using folder = folderWith({});
        const { status, stdout, stderr } = spawnSync(`${root}run.sh`, [
          "fuzz",
          `--workload=${workload}`,
          `--program=${root}${program}`,
          `--failures-dir=${root}tests/released/${commit}/saved/${workload}`,
          ...faults,
          "--runs=1",
          "--shrink-runs=0",
          "--no-report",
          "--json",
        ], { cwd: folder.path, encoding: "utf8" });
        assert.equal(status, 1, stderr);
        const { savedFailures, reproduced } = JSON.parse(stdout);
        assert.equal(savedFailures[0].status, "failed");
        assert.equal(reproduced, true);
      },
    );
  }
}
