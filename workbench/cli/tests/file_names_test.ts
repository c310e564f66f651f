/** Tests that builds and printed commands work with unusual file names. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { quoted } from "@glomers/flags";
import { buildProgram } from "../build/build_program.ts";
import { shell } from "@glomers/flags/shell";
import { commandFor, parseRun } from "@glomers/cluster/options";
import { SeedPool } from "@glomers/search/pool";
import { AWKWARD_NAMES, folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

// cspell:ignore nöde

function assertBuilds(
  files: Readonly<Record<string, string>>,
  program: string,
): void {
  using folder = folderWith(files);
  using built = buildProgram(join(folder.path, program));
  assert.ok(WebAssembly.validate(Deno.readFileSync(built.path)));
}

const GO_MAIN = "package main\nfunc main() {}\n";
const GO_MOD = "module example\ngo 1.21\n";

for (
  const { extension, tool, source, names } of [
    {
      extension: "go",
      tool: "go",
      source: GO_MAIN,
      names: ["-x", ".hidden", "x_test"],
    },
    {
      extension: "rs",
      tool: "rustc-wasi",
      source: "fn main() {}",
      names: ["-x", "my node.v2"],
    },
    {
      extension: "c",
      tool: "clang-wasi",
      source: "int main() {}",
      names: ["-x", "it's é"],
    },
  ] as const
) {
  Deno.test({
    name: `file names: a .${extension} file builds under any name`,
    ...needs(tool, "slow"),
  }, () => {
    for (const name of names) {
      const file = `${name}.${extension}`;
      assertBuilds({ [file]: source }, file);
    }
  });
}

Deno.test({
  name: "file names: a Go package builds with a file that Go rejects",
  ...needs("go", "slow"),
}, () => {
  assertBuilds({ "go.mod": GO_MOD, "-x.go": GO_MAIN, "_skip.go": "?" }, ".");
});

Deno.test({
  name:
    "file names: a Go package builds in a folder that is not a valid import path",
  ...needs("go", "slow"),
}, () => {
  assertBuilds({
    "go.mod": GO_MOD,
    "cmd/internal/util/util.go": "package util\n",
    "cmd/-my nöde@2/data/text": "embedded",
    "cmd/-my nöde@2/other_linux.go": GO_MAIN,
    "cmd/-my nöde@2/-x.go": `package main
      import (_ "embed"; _ "example/cmd/internal/util")
      //go:embed data/text
      var text string
      func main() {}`,
  }, "cmd/-my nöde@2");
});

Deno.test({
  name: "file names: a crate builds in any folder",
  ...needs("cargo", "rustc-wasi", "slow"),
}, () => {
  for (const folder of ["-my 100%", "a:b"]) {
    assertBuilds({
      [`${folder}/Cargo.toml`]: '[package]\nname = "node"\nversion = "0.1.0"\n',
      [`${folder}/src/main.rs`]: "fn main() {}",
    }, folder);
  }
});

Deno.test(
  "file names: a program runs from a path with URL syntax",
  needs("slow"),
  async () => {
    const echo = new URL("../../../echo.ts", import.meta.url);
    const name = "#1 ?%20/node.ts";
    using folder = folderWith({ [name]: `export { default } from "${echo}";` });
    const program = join(folder.path, name);
    await using pool = new SeedPool({ programs: [program], timeout: 60 });
    const run = parseRun(["-w", "echo", "--program", program, "--seed", "s"]);
    assert.equal((await pool.run({ run })).valid, true);
  },
);

/** Returns the arguments that a shell passes to the script in a command. */
function pasted(command: string, script: string): string[] {
  using folder = folderWith({ [script]: `#!/bin/sh\nprintf '%s\\0' "$@"\n` });
  const { stdout, stderr } = spawnSync("sh", ["-c", command], {
    cwd: folder.path,
    encoding: "utf8",
  });
  assert.equal(stderr, "", command);
  return stdout.split("\0").slice(0, -1);
}

Deno.test(
  "file names: a printed command finds run.sh in any folder",
  needs("unix"),
  () => {
    const folders = [...AWKWARD_NAMES, "a=b"];
    for (
      const script of [
        "run.sh",
        ...folders.map((folder) => `${folder}/run.sh`),
      ]
    ) {
      assert.deepEqual(pasted(`${shell.command(script)} soak`, script), [
        "soak",
      ]);
    }
  },
);

/** Checks that the replay command of a run describes the same run. */
function assertReplays(args: readonly string[]): void {
  const run = parseRun(["-w", "echo", "--program=a.ts", "--seed=s", ...args]);
  const words = pasted(commandFor(run), "run.sh");
  const flags = words.slice(words.indexOf("simulate") + 1);
  assert.deepEqual(parseRun(flags), run, quoted(flags));
}

for (const flag of ["program", "workload", "latency-dist", "nemesis"]) {
  Deno.test(
    `file names: a replay command keeps the path of --${flag}`,
    needs("slow"),
    () => {
      for (const name of AWKWARD_NAMES) {
        assertReplays([`--${flag}=./${name}.ts`]);
        assertReplays([`--${flag}=./${name}/file.ts`]);
      }
    },
  );
}

Deno.test("file names: a replay command keeps free text", needs("slow"), () => {
  for (const text of [...AWKWARD_NAMES, "", "two\nlines"]) {
    assertReplays([`--seed=${text}`]);
  }
  for (const text of AWKWARD_NAMES) assertReplays([`--node=${text}`]);
  assertReplays(["--", "--", "", "my node", "it's", "$HOME*"]);
});
