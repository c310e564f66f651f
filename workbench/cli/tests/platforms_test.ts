/** Tests the commands on a system without a shell, such as a minimal container. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { INSTALLATION } from "@glomers/bundles/installation";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { assertMentions, needs } from "@glomers/test-support";
import { folderWith } from "@glomers/test-support/system";

const WITHOUT_SHELL = `
  const Command = class extends Deno.Command {
    constructor(program, options) {
      super(String(program).replace(/^\\/bin\\//, "/missing/"), options);
    }
  };
  Object.defineProperty(Deno, "Command", { value: Command });`;

function runWithoutShell(line: string) {
  using folder = folderWith({ "preload.js": WITHOUT_SHELL });
  return spawnSync(Deno.execPath(), [
    "run",
    "--quiet",
    "--allow-all",
    ...LOCK_FLAGS,
    `--preload=${folder.path}/preload.js`,
    `${INSTALLATION}glomers.ts`,
    ...line.split(" ").map((word) => word.replace("~/", INSTALLATION)),
  ], { cwd: folder.path, encoding: "utf8" });
}

for (
  const line of [
    "1",
    "test -w echo --bin ~/echo.ts",
    "simulate -w echo --program ~/echo.ts --seeds 2",
    "fuzz -w echo --program ~/echo.ts --runs 2",
  ]
) {
  const options = needs("unix", line !== "1" && "slow");
  Deno.test(`without a shell, ${line} says so in one line`, options, () => {
    const { status, stderr } = runWithoutShell(line);
    assert.equal(status, 2, stderr);
    assertMentions(stderr.trim().split("\n").at(-1) ?? "", "/bin/sh");
    assert.doesNotMatch(stderr, /^\s+at /m);
  });
}

Deno.test("without a shell, check gives its verdict", needs("slow"), () => {
  const { status, stderr } = runWithoutShell(
    "check ~/examples/doctors.jsonl --consistency-models read-committed",
  );
  assert.equal(status, 0, stderr);
});
