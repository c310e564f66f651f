/**
 * Compares the verdicts and data of the corpus with the files in `data/`. After
 * an intended change, run `deno task dev corpus` and review the diff. The same runs
 * serve to verify the findings and to compare their wording with snapshots.
 */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { formatFindings } from "@glomers/checkers/findings";
import { formats, models } from "@glomers/checkers";
import { findingsIn, verifyOutcome } from "../evidence/outcome.ts";
import { formatProblem } from "@glomers/test-support/evidence";
import { assertSnapshot, needs, triedOf } from "@glomers/test-support";
import { type Case, cases, historyCases } from "./cases.ts";
import { extract, withoutProse } from "./extract.ts";
import {
  dataFile,
  formatCase,
  groupOf,
  type Json,
  parseCases,
  project,
  type Sections,
} from "./frozen.ts";

const groups = Map.groupBy(cases, ({ name }) => groupOf(name));

/** The groups whose runs take seconds. Other tests run the same programs. */
const SLOW_GROUPS = ["kafka", "lessons"];

/** The groups of which the quick tests run only a sample. */
const SAMPLED_GROUPS = [
  "basic",
  "lin-kv",
  "txn-list-append",
  "txn-rw-register",
];

/** The parts of a case's outcome that the tests need. */
interface Summary {
  readonly name: string;
  readonly sections: Sections;
  readonly problems: readonly string[];
  /** The short form of the findings, as the terminal prints it. */
  readonly paragraphs: readonly string[];
}

async function summarize(members: readonly Case[]): Promise<Summary[]> {
  const summaries: Summary[] = [];
  for (const { name, run } of members) {
    const outcome = await run();
    summaries.push({
      name,
      sections: extract(outcome),
      problems: verifyOutcome(outcome).map(formatProblem),
      paragraphs: formatFindings(findingsIn(outcome)),
    });
  }
  return summaries;
}

for (const [group, members] of groups) {
  const isSlow = SLOW_GROUPS.includes(group);
  const isSampled = SAMPLED_GROUPS.includes(group);
  const options = needs(isSlow && "slow");
  let cached: Promise<Summary[]> | undefined;
  const summaries = (): Promise<Summary[]> =>
    cached ??= summarize(isSampled ? triedOf(members) : members);

  Deno.test(`corpus: the data of ${group} is unchanged`, options, async () => {
    const frozen = parseCases(Deno.readTextFileSync(dataFile(group)));
    assert.deepEqual(members.map(({ name }) => name), [...frozen.keys()]);
    const differences: string[] = [];
    for (const { name, sections } of await summaries()) {
      differences.push(...compare(name, sections, frozen.get(name) ?? {}));
    }
    assert.ok(
      differences.length === 0,
      `${
        differences.join("\n")
      }\nIf this is intended, run \`deno task dev corpus\`.`,
    );
  });

  Deno.test(
    `corpus: the findings of ${group} are backed by evidence`,
    options,
    async () => {
      const problems = (await summaries()).flatMap(({ name, problems }) =>
        problems.map((problem) => `${name}: ${problem}`)
      );
      assert.ok(problems.length === 0, problems.join("\n"));
    },
  );

  Deno.test(
    `corpus: the findings of ${group} match their snapshot`,
    needs((isSlow || isSampled) && "slow"),
    async () => {
      const texts = (await summaries())
        .filter(({ paragraphs }) => paragraphs.length > 0)
        .map(({ name, paragraphs }) => [`# ${name}`, ...paragraphs].join("\n"));
      assertSnapshot(import.meta.url, `corpus/${group}`, texts.join("\n\n"));
    },
  );
}

/** Describes each section of a case that differs from its frozen form. */
function compare(name: string, actual: Sections, frozen: Sections): string[] {
  return Object.entries(frozen).flatMap(([section, expected]) => {
    const found = project(actual[section] ?? null, expected);
    if (isDeepStrictEqual(found, expected)) return [];
    return [
      `${name}, ${section}\n` +
      `  frozen: ${JSON.stringify(expected)}\n` +
      `  actual: ${JSON.stringify(found)}`,
    ];
  });
}

Deno.test("corpus: every model and format has a case", () => {
  for (const { name } of models) {
    assert.ok(historyCases.some(({ model }) => model === name), name);
  }
  for (const format of formats) {
    const name = `formats/${format.name}_valid`;
    assert.ok(historyCases.some((member) => member.name === name), name);
  }
});

for (const [size, length] of [["small", 1], ["hashed", 100]] as const) {
  Deno.test(`corpus: ${size} data may gain fields and be reworded, but not change`, () => {
    const sections = (element: Json) =>
      withoutProse({ list: Array(length).fill(element) }) as Sections;
    const original = { key: 1, value: "a b", error: "it broke", why: "lost" };
    const text = formatCase("case", sections(original));
    assert.equal(text.includes("sha256:"), size === "hashed");
    const [frozen] = parseCases(text).values();
    const matches = (element: Json) =>
      compare("case", sections(element), frozen).length === 0;

    assert.ok(matches({ ...original, id: 7 }));
    assert.ok(matches({ ...original, error: "it failed", why: "dropped" }));
    assert.ok(!matches({ ...original, key: 2 }));
    assert.ok(!matches({ ...original, value: "a c" }));
    assert.ok(!matches({ value: "a b", error: "it broke" }));
  });
}
