/** Tests that the suggested commands run in a shell exactly as printed. */
import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { nativeBuildOf } from "../../commands/simulate/native_build.ts";
import { quoted } from "@glomers/flags";
import { pythonNode } from "@glomers/test-support/nodes";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const RUN_SH = quoted([
  fileURLToPath(new URL("../../../../run.sh", import.meta.url)),
]);

const shell = (line: string, cwd: string): SpawnSyncReturns<string> =>
  spawnSync("sh", ["-c", line], { cwd, encoding: "utf8", env: process.env });

/**
 * Runs a command and then each command that the previous one suggests.
 *
 * @param exitCodes the expected exit code of each command
 * @returns the commands that were run
 */
function followHints(
  first: string,
  answer: string,
  exitCodes: readonly number[],
): string[] {
  using folder = folderWith({ "my node.py": pythonNode(answer) });
  const commands: string[] = [];
  let hint: string | undefined = `${RUN_SH} ${first}`;
  for (const code of exitCodes) {
    const command: string = hint ?? assert.fail("No command was suggested.");
    // A repeated flag overrides the earlier value, which keeps a search short.
    const line = / --seeds /.test(command) ? `${command} --seeds 2` : command;
    const { status, stdout, stderr } = shell(line, folder.path);
    assert.equal(status, code, `${line}\n${stdout}${stderr}`);
    commands.push(command);
    const start = stdout.lastIndexOf(`${RUN_SH} `);
    hint = start < 0 ? undefined : stdout.slice(start).split("\n")[0];
  }
  return commands;
}

const FLAGS = "-w echo --node-count 1 --time-limit 1";

Deno.test(
  "hints: a valid test leads to a simulation",
  needs("linux-x64", "python3", "slow"),
  () => {
    const first = `test ${FLAGS} --bin 'my node.py' --no-report`;
    const [_, next] = followHints(first, 'body["echo"]', [0, 0]);
    assert.match(next, / simulate .*--bin /);
  },
);

Deno.test(
  "hints: a failed challenge leads to a search, a replay and a shrunk run",
  needs("linux-x64", "python3", "slow"),
  () => {
    const first = "1 --time-limit 1 --bin 'my node.py'";
    const [_, search, replay, shrink] = followHints(first, "1", [1, 1, 1, 1]);
    assert.match(search, / simulate .*--bin /);
    assert.match(replay, / --journal-hash /);
    assert.match(shrink, / --shrink/);
  },
);

Deno.test(
  "hints: a script given to --program is replayed with --bin",
  needs("linux-x64", "python3", "slow"),
  () => {
    const first = `simulate ${FLAGS} --program 'my node.py' --seeds 1`;
    const [_, replay] = followHints(first, "1", [1, 1]);
    assert.match(replay, / --bin /);
  },
);

const C_PROGRAM = "int main(void) { return 0; }\n";
const GO_PROGRAM = "package main\n\nfunc main() {}\n";
const RUST_PROGRAM = "fn main() {}\n";

for (
  const [tool, source, files] of [
    ["cc", "a b.c", { "a b.c": C_PROGRAM }],
    ["go", ".", { "go.mod": "module node\n", "main.go": GO_PROGRAM }],
    ["rustc", "a b.rs", { "a b.rs": RUST_PROGRAM }],
    ["cargo", "src/bin/b.rs", {
      "Cargo.toml": '[package]\nname = "node"\nversion = "0.1.0"\n',
      "src/bin/a.rs": RUST_PROGRAM,
      "src/bin/b.rs": RUST_PROGRAM,
    }],
  ] as const
) {
  Deno.test(
    `hints: the native build with ${tool} produces the suggested executable`,
    needs(tool, "slow"),
    () => {
      using folder = folderWith(files);
      const build = nativeBuildOf(join(folder.path, source)) ?? assert.fail();
      const line = `${build.command} && ${quoted([build.executable])}`;
      const { status, stderr } = shell(line, Deno.cwd());
      assert.equal(status, 0, `${line}\n${stderr}`);
    },
  );
}
