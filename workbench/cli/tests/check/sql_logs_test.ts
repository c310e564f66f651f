/** Tests `check` on logs of SQL statements, as a process. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { INSTALLATION } from "@glomers/bundles/installation";
import { needs } from "@glomers/test-support";
import {
  denoEnvironment,
  folderWith,
  RUN_SH,
} from "@glomers/test-support/system";

function shell(
  line: string,
  cwd: string,
): { status: number | null; text: string } {
  const env = { ...Deno.env.toObject(), ...denoEnvironment() };
  const { status, stdout, stderr } = spawnSync("sh", ["-c", line], {
    cwd,
    env,
    encoding: "utf8",
  });
  return { status, text: stdout + stderr };
}

const CHECK = `"${RUN_SH}" check --database sqlite --initial null --no-report`;

Deno.test(
  "check: the live logs of both SQLite examples are valid without --map",
  needs("slow", "python3"),
  () => {
    using folder = folderWith({});
    const commands = {
      "sql_log.py": CHECK,
      "transactions.py": `"${RUN_SH}" check --no-report`,
    };
    for (const [example, command] of Object.entries(commands)) {
      const record = `python3 -B "${INSTALLATION}examples/recorder/${example}"`;
      const { status, text } = shell(
        `${record} log.jsonl && ${command} log.jsonl`,
        folder.path,
      );
      assert.equal(status, 0, text);
    }
  },
);
