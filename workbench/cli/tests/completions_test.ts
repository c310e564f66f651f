/** Completes command lines in the real shells. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { needs } from "@glomers/test-support";

// cspell:ignore simu broa parti pyth aecho zpty zmodload bindkey norc

const RUN_SH = fileURLToPath(new URL("../../../run.sh", import.meta.url));

/** The text before the cursor, and its last word after completion. */
const CASES = [
  ["glomers simu", "simulate"],
  ["./run.sh simu", "simulate"],
  ["./run.sh test -w broa", "broadcast"],
  ["glomers test --workload=broa", "--workload=broadcast"],
  ["glomers fuzz --nemesis kill,parti", "kill,partition"],
  ["glomers fuzz --wipe", "--wipe-on-kill"],
  ["glomers simulate --topology gr", "grid"],
  ["glomers test --bin my_", "my_file.ts"],
  ["glomers test -w ./my_", "./my_file.ts"],
  ["glomers check my_", "my_file.ts"],
  ["glomers check -w broa", "broadcast"],
  ["glomers 3b --fu", "--full"],
  ["glomers 3b --bin my_", "my_file.ts"],
  ["glomers new pyth", "python"],
  ["glomers help simu", "simulate"],
];

/**
 * Returns a zsh program that types each of its arguments and a tab into an
 * interactive shell, and prints the completed lines.
 */
function typeInto(shell: string, setup: string): string {
  return String.raw`
    zmodload zsh/zpty
    zpty terminal ${shell}
    zpty -w terminal '${setup}; source ./script; echo ready$?'
    zpty -r terminal output '*ready[0-9]*'
    for line; do
      zpty -w terminal "$line"$'\t >>lines; echo done$?\C-aecho '
      zpty -r terminal output '*done0*'
    done
    zpty -d terminal
    cat lines`;
}

const ZSH_SETUP = "bindkey -e; autoload compinit; compinit -u -D";

/** For each shell, a command that prints the completion of each argument. */
const DRIVERS = {
  bash: ["zsh", "-fc", typeInto("bash --norc", "set -o emacs"), "driver"],
  zsh: ["zsh", "-fc", typeInto("zsh -f", ZSH_SETUP), "driver"],
  fish: [
    "fish",
    "--no-config",
    "-c",
    "source script; for line in $argv; complete -C $line | cut -f 1; end",
  ],
} as const;

for (const [shell, [driver, ...args]] of Object.entries(DRIVERS)) {
  Deno.test({
    name:
      `completions: ${shell} completes commands, flags, values and files (requires ${driver})`,
    ...needs(driver, "slow"),
    fn() {
      const cwd = Deno.makeTempDirSync();
      try {
        Deno.writeFileSync(
          `${cwd}/script`,
          execFileSync(RUN_SH, ["completions", shell]),
        );
        for (const file of ["my_file.ts", "run.sh", "glomers"]) {
          Deno.writeTextFileSync(`${cwd}/${file}`, "", { mode: 0o755 });
        }
        const output = execFileSync(driver, [
          ...args,
          ...CASES.map(([typed]) => typed),
        ], {
          cwd,
          env: {
            HOME: cwd,
            TERM: "xterm",
            PATH: `${cwd}:${Deno.env.get("PATH")}`,
          },
          encoding: "utf8",
          timeout: 60_000,
        });
        assert.deepEqual(
          output.trimEnd().split("\n").map((line) => line.split(" ").at(-1)),
          CASES.map(([, completed]) => completed),
        );
      } finally {
        Deno.removeSync(cwd, { recursive: true });
      }
    },
  });
}
