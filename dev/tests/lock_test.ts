/**
 * Tests that the tools use the lock file, although `deno.json` disables it for
 * the sake of Deno 2.2.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { INSTALLATION } from "@glomers/bundles/installation";
import { denoEnvironment } from "@glomers/test-support/system";
import config from "../../deno.json" with { type: "json" };
import devConfig from "../deno.json" with { type: "json" };
import { ProjectCopy } from "../tools/mutants/planting.ts";
import { needs } from "@glomers/test-support";

Deno.test("lock file: every task that loads the tools uses it", () => {
  const commands = Object.values({ ...config.tasks, ...devConfig.tasks })
    .flatMap((task) => "command" in task ? task.command.split(" && ") : [])
    .filter((command) => /deno (run|test|check) /.test(command));
  assert.ok(commands.length > 0);
  for (const command of commands) {
    assert.match(command, / --lock=deno\.lock --frozen /);
  }
});

Deno.test(
  "lock file: run.sh refuses to start the tools if it is out of date",
  needs("slow"),
  async () => {
    await using project = await ProjectCopy.create();
    const script = `${project.folder}/run.sh`;
    copyFileSync(`${INSTALLATION}run.sh`, script);
    Deno.writeTextFileSync(`${project.folder}/deno.lock`, '{ "version": "5" }');
    const { status, stderr } = spawnSync(script, ["help"], {
      env: { ...Deno.env.toObject(), ...denoEnvironment() },
      encoding: "utf8",
    });
    assert.notEqual(status, 0);
    assert.match(stderr, /lockfile is out of date/);
  },
);
