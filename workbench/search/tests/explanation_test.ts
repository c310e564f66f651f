import assert from "node:assert/strict";
import { type Explanation, shownEntries } from "@glomers/analysis/explanation";
import { tellingLines } from "@glomers/cluster";
import { type FaultStep } from "@glomers/cluster/faults";
import { parseRun } from "@glomers/cluster/options";
import { assertMentions, needs } from "@glomers/test-support";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { folderWith } from "@glomers/test-support/system";
import { explainFailure } from "../explanation/explain_failure.ts";
import { SeedPool } from "../pool/seed_pool.ts";
import { ShrinkBudget } from "../shrink/budget.ts";

const program = `${import.meta.dirname}/damaged_program.ts`;

/** Explains a run of the program, with at most the recording and the twin. */
async function explained(
  pool: SeedPool,
  bug: string,
  steps: FaultStep[] = [],
): Promise<Explanation> {
  const flags =
    `-w broadcast --node-count 2 --rate 5 --time-limit 7 --latency 5 --seed 1 --recovers-within 2 -- --bug ${bug}`;
  const run = {
    ...parseRun(["--program", program, ...flags.split(" ")]),
    faultScript: { file: "", steps },
  };
  const verdict = await pool.run({ run });
  const budget = new ShrinkBudget(pool, Infinity);
  const { explanation } = await explainFailure({ run, verdict }, budget);
  assert.ok(budget.runs <= 2);
  return explanation ?? assert.fail("The run has no explanation.");
}

const linesOf = (explanation: Explanation): string[] =>
  shownEntries(explanation).flatMap((
    { text, details = [] },
  ) => [text, ...details]);

Deno.test(
  "explanation: the path has the damaging step",
  needs("slow"),
  async (t) => {
    await using pool = new SeedPool({
      programs: [program],
      size: 1,
      timeout: 60,
    });

    await t.step(
      "a timer that discards values is shown without the tick counter",
      async () => {
        const explanation = await explained(pool, "expire");
        const damage = shownEntries(explanation).find(({ losesData }) =>
          losesData
        );
        assert.deepEqual([damage?.at, damage?.message], [3000, undefined]);
        assert.doesNotMatch(linesOf(explanation).join(), /ticks/);
        assert.ok(linesOf(explanation).length <= 26);
      },
    );

    await t.step(
      "the timer that fails an assertion ends the path",
      async () => {
        const last = shownEntries(await explained(pool, "assert")).at(-1);
        assert.deepEqual([last?.at, last?.message], [3000, undefined]);
        assert.ok(last?.location);
      },
    );

    await t.step(
      "many pauses are all shown, and a paused node handles nothing",
      async () => {
        const pauses = Array.from({ length: 11 }, (_, i): FaultStep[] => [
          { at: 50 + 250 * i, do: "pause", node: "n0" },
          { at: 290 + 250 * i, do: "resume", node: "n0" },
        ]);
        const entries = shownEntries(
          await explained(pool, "expire", pauses.flat()),
        );
        const faults = entries.filter(({ fault }) => fault !== undefined);
        assert.equal(faults.length, 11);
        const times = entries.filter(({ node }) => node === "n0").map((
          { at },
        ) => at);
        assert.ok(times.length > 0);
        for (const { at, until = Infinity } of faults) {
          assert.deepEqual(
            times.filter((time) => at < time && time < until),
            [],
          );
        }
      },
    );

    await t.step(
      "a kill shows the variables that the restart lost",
      async () => {
        const { timeline } = await explained(pool, "none", [
          { at: 3000, do: "kill", node: "n0" },
          { at: 3001, do: "start", node: "n0" },
        ]);
        assert.match(
          `${timeline.find(({ fault }) => fault === 1)?.details}`,
          /^n0, .*removed \d+ from values/,
        );
      },
    );

    await t.step(
      "a stuck cluster shows its last change and the repeating exchange",
      async () => {
        const explanation = await explained(pool, "lock", [{
          at: 3100,
          do: "pause",
          node: "n0",
        }, { at: 3200, do: "resume", node: "n0" }]);
        assertMentions(linesOf(explanation).join("\n"), "isLocked", "probe");
      },
    );
  },
);

Deno.test(
  "explanation: the path has every call behind a wrong answer",
  needs("slow"),
  async () => {
    using folder = folderWith({
      "counter.js": `export default (node) => node.serve("g-counter", {
      add: () => ({ type: "add_ok" }),
      async read() {
        for (const key of ["a", "b", "c", "d"]) await node.seqKv.readOr(key, 0);
        return { type: "read_ok", value: 0 };
      },
    });`,
    });
    const file = `${folder.path}/counter.js`;
    const seeds = new InProcessSeeds();
    const flags =
      "-w g-counter --node-count 1 --rate 20 --time-limit 1 --latency 5 --seed 1";
    const run = parseRun(["--program", file, ...flags.split(" ")]);
    const { explanation } = await explainFailure(
      { run, verdict: await seeds.run({ run }) },
      new ShrinkBudget(seeds, Infinity),
    );
    assert.ok(explanation);
    const keys = shownEntries(explanation).filter(({ at }) => at > 2000)
      .flatMap(({ text }) => /key: "(\w)"/.exec(text)?.[1] ?? []);
    assert.deepEqual(keys, ["a", "b", "c", "d"]);
  },
);

Deno.test("explanation: a log line is omitted only if it just repeats a message", () => {
  const body = '{"type":"broadcast_ok"}';
  const fatal = `2024/01/01 00:00:00 No handler for {"body":${body}}`;
  const log = [
    `2024/01/01 00:00:00 Received {n1 n0 ${body}}`,
    `Sent {"src":"n0","body":${body}}`,
    fatal,
  ];
  assert.deepEqual(tellingLines(log.join("\n")), [fatal]);
});
