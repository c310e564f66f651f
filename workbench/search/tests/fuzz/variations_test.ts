import assert from "node:assert/strict";
import { UsageError } from "@glomers/flags";
import { Random } from "@glomers/cluster";
import { type Program } from "@glomers/maelstrom";
import { echo } from "@glomers/solutions";
import { fuzz } from "glomers/testing";
import {
  describeUnvaried,
  drawArguments,
  formatVariation,
  parseVariation,
} from "../../fuzz/variations.ts";
import fc from "@glomers/test-support/fast-check";
import { tries } from "@glomers/test-support";

function draws(text: string): string[] {
  const random = new Random("vary");
  const variation = parseVariation(text);
  return Array.from(
    { length: 500 },
    () => drawArguments(variation, random).join(" "),
  );
}

const numbers = (text: string): number[] =>
  draws(text).map((words) => Number(words.split(" ")[1]));

Deno.test("vary: a range of integers covers both ends and every order of magnitude", () => {
  const values = numbers("size=1..1000");
  assert.ok(values.every(Number.isInteger));
  assert.deepEqual([Math.min(...values), Math.max(...values)], [1, 1000]);
  for (const low of [2, 10, 100]) {
    assert.ok(
      values.filter((value) => low <= value && value < 5 * low).length > 50,
    );
  }
});

Deno.test("vary: a range with a fraction at one end yields fractions", () => {
  assert.ok(numbers("p=0..0.5").some((value) => value > 0 && value < 0.5));
});

Deno.test("vary: a list yields each value, and a switch is present or absent", () => {
  assert.deepEqual(
    new Set(draws("--mode=push, pull")),
    new Set(["--mode push", "--mode pull"]),
  );
  assert.deepEqual(new Set(draws("eager")), new Set(["--eager", ""]));
});

Deno.test("vary: malformed values are rejected", () => {
  for (
    const text of [
      "",
      "=1",
      "a=",
      "a=1..",
      "a=2..1",
      "a=1-2",
      "a=x..y",
      "a=1..2..3",
      "a=1...2",
      "a=1..2,5",
      "a b=1",
    ]
  ) {
    assert.throws(() => parseVariation(text), UsageError, text);
  }
});

Deno.test("vary: every drawn value lies within its range", async () => {
  const end = fc.integer({ min: -100_000, max: 100_000 }).chain((n) =>
    fc.constantFrom(n, n / 100)
  );
  await fc.assert(fc.property(end, end, fc.string(), (a, b, seed) => {
    const [min, max] = [Math.min(a, b), Math.max(a, b)];
    const [, text] = drawArguments(
      parseVariation(`x=${min}..${max}`),
      new Random(seed),
    );
    assert.ok(min <= Number(text) && Number(text) <= max, text);
  }));
});

Deno.test("vary: any text is rejected or survives formatting and parsing", async () => {
  const unit = fc.constantFrom("a", "-", "=", "..", ".", ",", "1", "20", " ");
  let accepted = 0;
  await fc.assert(
    fc.property(fc.string({ unit }), (rest) => {
      let variation;
      try {
        variation = parseVariation(`x${rest}`);
      } catch (error) {
        return assert.ok(error instanceof UsageError);
      }
      assert.deepEqual(parseVariation(formatVariation(variation)), variation);
      accepted++;
    }),
    { numRuns: tries(2000) },
  );
  assert.ok(accepted > 0, "every text was rejected");
});

Deno.test("--vary: the note proposes a permitted range for each option that kept its default", () => {
  const options = {
    "snapshot-every": { default: 100_000, min: 1 },
    "timeout": { default: 500, min: 50, max: 600 },
    "varied": { default: 1 },
    "given": { default: 1 },
  };
  const [note] = describeUnvaried(options, [parseVariation("varied=1,2")], [
    "--given=3",
  ]);
  assert.deepEqual(note.match(/(?<=--vary )[\w-]+=\d+\.\.\d+/g), [
    "snapshot-every=10..200000",
    "timeout=50..600",
  ]);
  assert.deepEqual(describeUnvaried({}, [], []), []);
});

Deno.test("--vary: a search that passes names the options that the node read", async () => {
  const program: Program = (node) => {
    node.option("batch", { default: 200 });
    echo(node);
  };
  const notesWith = async (vary: string[]): Promise<string> =>
    (await fuzz(program, { workload: "echo", runs: 3, vary })).notes.join();
  assert.match(await notesWith([]), /vary batch=2\.\.400/);
  assert.doesNotMatch(await notesWith(["batch=1..5"]), /batch/);
});
