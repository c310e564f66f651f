import assert from "node:assert/strict";
import {
  type AnyDraft,
  completeFindings,
  type Step,
} from "../../findings/finding.ts";
import { token } from "../../findings/sentence.ts";
import { findingToJson, formatFindings } from "../../findings/text.ts";
import { assertSnapshot } from "@glomers/test-support";

function steps(count: number): Step[] {
  return Array.from({ length: count }, (_, i) => ({
    at: i * 1500,
    text: [`STEP-${i}`],
    operation: i,
  }));
}

function draft(type: string, name: string, stepCount = 2): AnyDraft {
  return {
    type,
    headline: [`HEADLINE-${name}`],
    cause: { type: "test", text: [`CAUSE-${name}`], lesson: "echo/1" },
    steps: steps(stepCount),
    meaning: [`MEANING-${name}`],
    details: [`DETAILS-${name}`],
  };
}

function format(drafts: readonly AnyDraft[], verbose = false): string {
  return formatFindings(completeFindings(drafts), { verbose }).join("\n\n");
}

/** Returns the placeholders of the drafts that a text contains, in order. */
const partsOf = (text: string): string[] => text.match(/[A-Z]{4,}-\w+/g) ?? [];

const many: readonly AnyDraft[] = [
  draft("lost", "a"),
  draft("lost", "b"),
  draft("stale", "c"),
  draft("skipped", "d"),
  draft("duplicate", "e"),
];

Deno.test("finding text: no findings produce no paragraphs", () => {
  assert.deepEqual(formatFindings([]), []);
});

Deno.test("finding text: the short form explains one finding and names related ones of other types", () => {
  assert.deepEqual(partsOf(format(many)), [
    "HEADLINE-a",
    "CAUSE-a",
    "STEP-0",
    "STEP-1",
    "HEADLINE-c",
    "HEADLINE-d",
  ]);
});

Deno.test("finding text: the verbose form has every part of every finding", () => {
  const parts = partsOf(format(many, true));
  for (const name of "abcde") {
    for (const part of ["HEADLINE", "CAUSE", "MEANING", "DETAILS"]) {
      const count = parts.filter((text) => text === `${part}-${name}`).length;
      assert.equal(count, 1, `${part}-${name}`);
    }
  }
});

Deno.test("finding text: a long timeline keeps its first and last steps", () => {
  const shownSteps = (count: number, verbose = false) =>
    partsOf(format([draft("lost", "a", count)], verbose))
      .filter((part) => part.startsWith("STEP"))
      .map((part) => Number(part.split("-")[1]));
  assert.deepEqual(shownSteps(20), [0, 1, 2, 17, 18, 19]);
  assert.equal(shownSteps(7).length, 7, "omitting one step saves no line");
  assert.equal(shownSteps(20, true).length, 20);
});

Deno.test("finding text: details that begin with the headline replace it", () => {
  const crash: AnyDraft = {
    type: "error",
    headline: ["HEADLINE-a"],
    details: ["HEADLINE-a\n  STDERR-a"],
  };
  for (const verbose of [false, true]) {
    assert.deepEqual(partsOf(format([crash], verbose)), [
      "HEADLINE-a",
      "STDERR-a",
    ]);
  }
});

Deno.test("finding text: JSON has plain strings and the finding's references", () => {
  const [json] = completeFindings(many).map(findingToJson);
  assert.equal(json.id, "lost-1");
  assert.equal(json.cause, "CAUSE-a");
  assert.equal(json.exactly, "DETAILS-a");
  assert.deepEqual(json.operations, [0, 1]);
  assert.deepEqual(json.steps.map(({ text }) => text), ["STEP-0", "STEP-1"]);
});

Deno.test("finding text: layout", () => {
  const drafts = [draft("lost", "a", 12), ...many.slice(1)];
  assertSnapshot(import.meta.url, "finding_text/short", format(drafts));
  assertSnapshot(
    import.meta.url,
    "finding_text/verbose",
    format(many.slice(0, 2), true),
  );
});

Deno.test("finding text: a further finding is named only if it is related to the first", () => {
  const subject = token(5);
  const isNamed = (further: Partial<AnyDraft>, first: Partial<AnyDraft> = {}) =>
    partsOf(format([
      { ...draft("lost", "a"), subject, ...first },
      { ...draft("stale", "b", 0), ...further },
    ])).includes("HEADLINE-b");
  assert.ok(isNamed({ operations: [1] }));
  assert.ok(isNamed({ subject }));
  assert.ok(isNamed({ key: [1] }, { key: [1] }));
  assert.ok(isNamed({ type: "exception" }));
  assert.ok(!isNamed({ operations: [7], subject: token(6) }));
  assert.ok(!isNamed({ key: 2, subject }, { key: 1 }));
  assert.ok(!isNamed({}, { subject: undefined }));
  for (const type of ["never-ok", "unavailable", "late-reply"]) {
    assert.ok(!isNamed({ type, operations: [1] }), type);
  }
});
