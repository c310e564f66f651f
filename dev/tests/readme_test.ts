/** Checks the README's table of solutions against the product. */
import assert from "node:assert/strict";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { challenges, runArguments } from "@glomers/cluster/workloads";
import { type Program } from "@glomers/maelstrom";
import { measured, MESSAGES } from "./measured.ts";
import { needs } from "@glomers/test-support";

const root = new URL("../../", import.meta.url);
const read = (page: string): string =>
  Deno.readTextFileSync(new URL(page, root));

const solutions = read("README.md").split("\n")
  .filter((line) => /^\| \d\. /.test(line))
  .map((line) => {
    const [, , solution, messages, lesson] = line.split(/ *\| */);
    const target = (link: string): string => link.replace(/.*\((.*)\)/, "$1");
    return { script: target(solution), messages, lesson: target(lesson) };
  });

Deno.test("README: the table lists every solution", () => {
  assert.deepEqual(
    solutions.map(({ script }) => script),
    [...new Set(challenges.map(({ script }) => script))],
  );
});

/** Simulates a solution that has no benchmark, and returns its message count. */
async function simulatedMessages(script: string): Promise<string> {
  const challenge = challenges.find((challenge) => challenge.script === script);
  assert.ok(challenge, script);
  const flags = [...runArguments(challenge, 1), "--bin", script];
  const { net } = await simulate(
    { ...parseTestOptions(flags), seed: "readme" },
    (await import(`${root}${script}`)).default,
  );
  return `${net.servers.msgsPerOp}`;
}

Deno.test("README: the message counts are the measured ones", async () => {
  assert.deepEqual(
    Object.fromEntries(
      solutions.map(({ script, messages }) => [script, messages]),
    ),
    {
      "echo.ts": await simulatedMessages("echo.ts"),
      "unique_ids.ts": await simulatedMessages("unique_ids.ts"),
      "broadcast.ts": measured(MESSAGES["3d"]),
      "counter.ts": measured(MESSAGES["4"]),
      "kafka.ts": measured(MESSAGES["5c"]),
      "txn.ts": measured(MESSAGES["6c"]),
    },
  );
});

Deno.test("README: the text has the size, latency and limit of stage 3d", () => {
  const { flags, targets } = challenges.find(({ id }) => id === "3d")!;
  const text = read("README.md").replaceAll("\n", " ");
  assert.deepEqual(text.match(/\d[\d.,]* (nodes|ms|messages)\b/g), [
    `${/--node-count (\d+)/.exec(flags)?.[1]} nodes`,
    `${measured("3d, simulated: median stable latency")} ms`,
    `${targets?.["3d"].median} ms`,
  ]);
});

for (const { script, lesson } of solutions) {
  if (!lesson.endsWith(".ts")) continue;
  Deno.test(
    `README: ${lesson} passes fly.io's tests`,
    needs("TRIES=all"),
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
