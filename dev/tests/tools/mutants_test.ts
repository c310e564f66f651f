import assert from "node:assert/strict";
import { type Catch, entriesOf, hunt } from "../../tools/mutants.ts";
import { type Bug } from "../../tools/mutants/bug.ts";
import { checkerBugs } from "../../tools/mutants/checkers.ts";
import { allMutants, mutants } from "../../tools/mutants/list.ts";
import { mutate, ProjectCopy } from "../../tools/mutants/planting.ts";
import { huntWithTests } from "../../tools/mutants/run_tests.ts";
import { needs } from "@glomers/test-support";

const root = new URL("../../../", import.meta.url);

async function huntInCopy(mutant: Bug, maxRuns: number): Promise<Catch> {
  await using copy = await ProjectCopy.create();
  return await hunt(mutant, maxRuns, copy);
}

function named(name: string) {
  return mutants.find((mutant) => mutant.name === name) ?? assert.fail(name);
}

Deno.test("mutants: each applies to the current source and preserves its line count", () => {
  assert.ok(mutants.length >= 20);
  for (const mutant of allMutants) {
    const source = Deno.readTextFileSync(new URL(mutant.file, root));
    const mutated = mutate(source, mutant);
    assert.notEqual(mutated, source);
    const lines = (text: string) => text.split("\n").length;
    assert.equal(lines(mutated), lines(source), `${mutant.name}: one line`);
  }
});

Deno.test("mutants: a replacement that matches twice is an error", () => {
  assert.throws(
    () => mutate("a b a", { ...named("kafka-no-dedup"), from: "a" }),
    /kafka-no-dedup: the text to replace occurs 2 times in lib\/blocks\/kv_logs\/state_machine.ts/,
  );
});

Deno.test(
  "mutants: a bug is caught by a run that passes without it",
  needs("slow"),
  async () => {
    const { seeds, verdict, falseAlarms } = await huntInCopy(
      named("ids-without-node"),
      20,
    );
    assert.equal(falseAlarms, 0);
    assert.deepEqual(verdict?.kinds, ["duplicated"]);
    assert.ok(seeds <= 20);
  },
);

Deno.test(
  "mutants: a harmless change is not caught",
  needs("slow"),
  async () => {
    const harmless = {
      ...named("ids-without-node"),
      from: "let count = 0;",
      to: "let count = 1;",
    };
    const { seeds, verdict } = await huntInCopy(harmless, 2);
    assert.equal(verdict, undefined);
    assert.equal(seeds, 2);
  },
);

Deno.test(
  "mutants: a bug in the library is caught by running a solution",
  needs("slow"),
  async () => {
    const { verdict, falseAlarms } = await huntInCopy(
      named("lib-cas-writes"),
      20,
    );
    assert.equal(falseAlarms, 0);
    assert.equal(verdict?.valid, false);
  },
);

Deno.test(
  "mutants: only a failing test catches a bug in a checker",
  needs("slow"),
  async () => {
    const mutant = checkerBugs.find(({ name }) =>
      name === "check-queue-loses-one"
    );
    assert.ok(mutant);
    const caught = await huntWithTests(mutant);
    assert.notEqual(caught.failedTest, undefined);
    assert.equal(caught.falseAlarms, 0);
    const harmless = await huntWithTests({ ...mutant, to: mutant.from });
    assert.equal(harmless.failedTest, undefined);
    await assert.rejects(
      huntWithTests({ ...mutant, to: ")" }),
      /_test\.ts/,
    );
  },
);

Deno.test("mutants: docs/data/mutants.md has exactly one entry for each mutant", () => {
  const page = Deno.readTextFileSync(new URL("docs/data/mutants.md", root));
  const entries = entriesOf(page);
  assert.deepEqual([...entries.keys()], allMutants.map(({ name }) => name));
  for (const { name, bug } of allMutants) {
    const [head, ...lines] = entries.get(name)?.split("\n") ?? [];
    assert.match(head, / {2}(run +\d+ {2}\S|\S*tests\/|NOT CAUGHT by)/);
    const hint = `deno task mutants --update ${name}`;
    assert.deepEqual(
      lines,
      [`  ${bug}`],
      `docs/data/mutants.md is stale: ${hint}`,
    );
  }
});
