/**
 * Checks that each command of a release still has its flags. A line of
 * `flags.txt` is a command, followed by the flags in that release's help for it.
 */
import assert from "node:assert/strict";
import { flagsIn, outputOf } from "./flags.ts";
import { RELEASES } from "@glomers/solutions/releases";
import { glomers } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";
import { maintainerCommands } from "@glomers/cli";

const released = RELEASES.flatMap((commit) =>
  Deno.readTextFileSync(
    new URL(`../../../tests/released/${commit}/flags.txt`, import.meta.url),
  )
    .trim().split("\n").map((line) => {
      const [command, ...flags] = line.split(" ");
      return { commit, command, flags };
    })
);

for (
  const [command, releases] of Map.groupBy(released, ({ command }) => command)
) {
  // A maintainer's command always runs in a process of its own.
  const isScript = command !== "test" &&
    maintainerCommands.some(({ name }) => name === command);
  Deno.test(
    `released: the command ${command} keeps its flags`,
    needs(isScript && "slow"),
    async () => {
      const current = flagsIn(
        isScript
          ? outputOf(command, "--help")
          : (await glomers(command, "--help")).out,
      );
      const gone = releases.flatMap(({ commit, flags }) =>
        flags.filter((flag) => !current.includes(flag))
          .map((flag) => `${flag} of ${commit}`)
      );
      assert.deepEqual(gone, []);
    },
  );
}

Deno.test("released: a flag that the help only mentions does not count", () => {
  const help = [
    "  ./run.sh fuzz --example",
    "  -w, --wipe-on-kill       requires --disk; also accepted",
    "                           as --wipe; see also",
    "                           --nemesis",
  ];
  assert.deepEqual(flagsIn(help.join("\n")), [
    "--wipe",
    "--wipe-on-kill",
    "-w",
  ]);
});
