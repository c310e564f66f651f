/** Checks the `maelstrom test` command in the header of each solution. */
import assert from "node:assert/strict";
import { challenges, runArguments } from "@glomers/cluster/workloads";
import { needs } from "@glomers/test-support";

/** Returns each flag with its value, in a fixed order. */
const flagsOf = (command: string): string[] =>
  command.trim().split(/\s+(?=-)/).sort();

for (const script of new Set(challenges.map(({ script }) => script))) {
  Deno.test(
    `${script} shows fly.io's command for the stages that it names`,
    needs("permissions"),
    () => {
      const header = Deno.readTextFileSync(
        new URL(`../../${script}`, import.meta.url),
      ).replaceAll(/^ \* ?/gm, "").replaceAll("\\\n", "");
      const [, comment = "", command] =
        header.match(/```sh\n(# .*\n)?maelstrom test (.*)\n```/) ??
          assert.fail("The header has no command.");
      const own = challenges.filter((stage) => stage.script === script);
      const named = comment.match(/\d\w?/g) ?? [own[0].id];
      for (const name of named) {
        const stage = own.find((stage) =>
          [stage.id, ...stage.also ?? []].includes(name)
        );
        assert.ok(stage, `${script} does not solve ${name}.`);
        const flags = runArguments(stage, "full").join(" ");
        assert.deepEqual(
          flagsOf(command),
          flagsOf(`--bin ./${script} ${flags}`),
        );
      }
    },
  );
}
