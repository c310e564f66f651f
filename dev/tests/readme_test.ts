/** Checks the README's table of solutions against the product. */
import assert from "node:assert/strict";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { challenges, runArguments } from "@glomers/cluster/workloads";
import { type Program } from "@glomers/maelstrom";
import { measured } from "./measured.ts";
import { needs } from "@glomers/test-support";

const root = new URL("../../", import.meta.url);
const read = (page: string): string =>
  Deno.readTextFileSync(new URL(page, root));

const solutions = read("README.md").split("\n")
  .filter((line) => /^\| \d\. /.test(line))
  .map((line) => {
    const [, , solution, stages, messages, limits, lesson] = line.split(
      / *\| */,
    );
    const target = (link: string): string => link.replace(/.*\((.*)\)/, "$1");
    return {
      script: target(solution),
      stages: stages.split(", "),
      messages,
      limits,
      lesson: target(lesson),
    };
  });

Deno.test("README: the table lists every solution", () => {
  assert.deepEqual(
    solutions.map(({ script }) => script),
    [...new Set(challenges.map(({ script }) => script))],
  );
});

Deno.test("README: the table has the measured counts and fly.io's limits", () => {
  for (const { stages, messages, limits } of solutions) {
    assert.equal(messages, measured(`${stages[0]}: messages`));
    const { targets } = challenges.find(({ id }) => id === stages[0])!;
    assert.deepEqual(
      limits.split(", "),
      stages.map((id) => `${targets?.[id].msgsPerOp ?? "none"}`),
    );
  }
});

for (const { script, lesson } of solutions) {
  if (!lesson.endsWith(".ts")) continue;
  Deno.test(
    `README: ${lesson} passes fly.io's tests`,
    needs("slow"),
    async () => {
      const program: Program = (await import(`${root}${lesson}`)).default;
      for (const challenge of challenges) {
        if (challenge.script !== script || challenge.onlyNamed) continue;
        const flags = [...runArguments(challenge, 3), "--bin", lesson];
        const { valid, explanation } = await simulate(
          { ...parseTestOptions(flags), seed: "readme" },
          program,
        );
        assert.equal(valid, true, `${challenge.id}: ${explanation.join("\n")}`);
      }
    },
  );
}
