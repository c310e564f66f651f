/**
 * Compares the verdicts and data of the corpus with the files in `data/`. After
 * an intended change, run `deno task corpus` and review the diff.
 */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { formats, models } from "../../checkers/mod.ts";
import { cases, historyCases } from "./cases.ts";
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

for (const [group, members] of groups) {
  Deno.test(`corpus: the data of ${group} is unchanged`, async () => {
    const frozen = parseCases(Deno.readTextFileSync(dataFile(group)));
    assert.deepEqual(members.map(({ name }) => name), [...frozen.keys()]);
    const differences: string[] = [];
    for (const member of members) {
      const actual = await extract(member);
      const expected = frozen.get(member.name) ?? {};
      differences.push(...compare(member.name, actual, expected));
    }
    assert.ok(
      differences.length === 0,
      `${
        differences.join("\n")
      }\nIf this is intended, run \`deno task corpus\`.`,
    );
  });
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
