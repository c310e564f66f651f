/** Tests how `simulate` chooses a host, and which flags each host refuses. */
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { join } from "node:path";
import { checkExecutable } from "../../commands/simulate/check_executable.ts";
import {
  CAN_TRACE,
  checkFlags,
  chooseHost,
  type Host,
} from "../../commands/simulate/choose_host.ts";
import { parseSimulateOptions } from "../../commands/simulate/options.ts";
import { folderWith, rejection } from "@glomers/test-support/system";
import { assertMentions, isAvailable, needs } from "@glomers/test-support";

const DENO = "#!/usr/bin/env -S deno run\n";
const NODE = "#!/usr/bin/env node\n";
const PROGRAM = "export default function echo(node) {}\n";

const cases: readonly (readonly [
  name: string,
  text: string,
  withProgram: Host,
  withBin: Host,
])[] = [
  ["native", "\x7fELF\0", "process", "process"],
  ["node.py", "#!/usr/bin/env python3\n", "process", "process"],
  ["wrapper", "#!/bin/sh\n", "process", "process"],
  ["plain.js", `${NODE}require("readline")`, "process", "process"],
  ["bare.js", "process.stdin.resume()", "process", "process"],
  [
    "class.mjs",
    `${NODE}export default class {}\nprocess.stdin`,
    "process",
    "process",
  ],
  ["plain.ts", `${DENO}Deno.stdin; export {};`, "process", "process"],
  ["comment.ts", `${DENO}// export default\n`, "process", "process"],
  ["solution.ts", `${DENO}${PROGRAM}await run(echo);`, "typescript", "process"],
  ["no_start.ts", `${DENO}${PROGRAM}`, "typescript", "typescript"],
  ["module.ts", PROGRAM, "typescript", "typescript"],
  ["list.ts", "export { echo as default };", "typescript", "typescript"],
  ["again.ts", 'export { default } from "./a.ts";', "typescript", "typescript"],
  ["common.cjs", "module.exports = () => {};", "typescript", "typescript"],
  ["forgot.ts", "export function echo(node) {}", "typescript", "process"],
  ["main.go", "package main", "wasi", "wasi"],
  ["script.go", '//usr/bin/env go run "$0"; exit', "wasi", "process"],
  ["main.rs", "fn main() {}", "wasi", "wasi"],
  ["Cargo.toml", "[package]", "wasi", "wasi"],
  ["node.wasm", "\0asm", "wasi", "wasi"],
];

Deno.test("choose host: the contents of a file determine its host", () => {
  using folder = folderWith(Object.fromEntries(cases));
  for (const [name, _, ...expected] of [...cases, [".", "", "wasi", "wasi"]]) {
    const program = join(folder.path, name);
    assert.deepEqual(
      [chooseHost({ program }), chooseHost({ program, isExecutable: true })],
      expected,
      name,
    );
  }
});

Deno.test("choose host: exactly one of --bin and --program is required", async () => {
  for (const args of [[], ["--bin", "a", "--program", "a"]]) {
    const message = await rejection(() => parseSimulateOptions(args));
    assertMentions(message, "--bin", "--program");
  }
});

Deno.test("choose host: a flag is refused only by the host that cannot honor it", async () => {
  const flags = "--bin a --disk --disk-size 100 --env A=b";
  const run = parseSimulateOptions(flags.split(" "));
  assertMentions(
    await rejection(() => checkFlags(run, "process")),
    "--disk-size",
  );
  checkFlags(run, "wasi");
  checkFlags(run, "typescript");
});

Deno.test({
  name:
    "choose host: a script that cannot be started gets a command that fixes it",
  ...needs("linux-x64"),
}, async () => {
  using folder = folderWith({ "it's.sh": "echo started\n" });
  const script = join(folder.path, "it's.sh");
  Deno.chmodSync(script, 0o644);
  const message = await rejection(() => checkExecutable(script));
  execSync(message.split("\n")[1]);
  checkExecutable(script);
  assert.match(Deno.readTextFileSync(script), /^#!\/usr\/bin\/env sh\necho/);
});

Deno.test("choose host: the tracer is offered only on Linux on x86-64", () => {
  assert.equal(CAN_TRACE, isAvailable("linux-x64"));
});
