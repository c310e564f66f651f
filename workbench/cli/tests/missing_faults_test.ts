/** The last line of a pass names the requested faults that did not happen. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { INSTALLATION } from "@glomers/bundles/installation";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const FLAGS =
  "-w echo --node-count 1 --time-limit 3 --nemesis partition,kill --seed a --no-report";

for (const command of ["simulate", "simulate --seeds 2", "fuzz --runs 20"]) {
  Deno.test(
    `${command} reports that one node was not partitioned`,
    needs("slow"),
    () => {
      using folder = folderWith({});
      const { status, stdout, stderr } = spawnSync(
        `${INSTALLATION}/run.sh`,
        [
          ...`${command} ${FLAGS}`.split(" "),
          "--program",
          `${INSTALLATION}/echo.ts`,
        ],
        { cwd: folder.path, encoding: "utf8" },
      );
      assert.equal(status, 0, stderr);
      const verdict = stdout.trim().split("\n").at(-1) ?? "";
      assert.deepEqual(
        verdict.match(/partition|kill/g),
        ["partition"],
        stdout,
      );
    },
  );
}
