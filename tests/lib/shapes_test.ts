import assert from "node:assert/strict";
import {
  array,
  bigInteger,
  boolean,
  either,
  integer,
  json,
  list,
  literal,
  natural,
  object,
  optional,
  record,
  type Shape,
  string,
  tuple,
} from "@glomers/maelstrom";
import { assertNames, thrownBy } from "../support/facts.ts";

const nested = (depth: number): unknown =>
  JSON.parse("[".repeat(depth) + "]".repeat(depth));

const EXAMPLES: Record<
  string,
  [Shape<unknown>, good: unknown[], bad: unknown[]]
> = {
  json: [json, [null, 1n, nested(500)], [undefined, [1, NaN], {
    a: 1,
    b: "\ud800",
  }, nested(501)]],
  string: [string, ["", "🐢"], [1, null, "\ud800"]],
  boolean: [boolean, [true, false], [0, null]],
  natural: [natural, [0, 1], [-1, 0.5, "1"]],
  literal: [literal(null), [null], [undefined, 0]],
  array: [array(integer), [[], [1, 2]], [null, {}, [1, "2"]]],
  list: [list(integer), [null, [1]], [undefined, [1, "2"]]],
  tuple: [tuple(integer, string), [[1, "a"]], [null, [1], [1, 1], [1, "a", 2]]],
  either: [either(integer, string), [1, "a"], [null]],
  optional: [optional(integer), [undefined, 0], [null, ""]],
  record: [record(integer), [{}, { a: 1 }], [null, 1, [], { a: 1, b: "" }, {
    "\ud800": 1,
  }]],
  object: [object({ a: integer, b: string }), [{ a: 1, b: "", c: 0 }], [null, {
    a: 1,
  }, { b: "" }]],
};

for (const [name, [shape, good, bad]] of Object.entries(EXAMPLES)) {
  Deno.test(`shapes: ${name} accepts only values of its type`, () => {
    assert.deepEqual(good.filter((value) => !shape.test(value)), []);
    assert.deepEqual(bad.filter((value) => shape.test(value)), []);
  });
}

Deno.test("lib: the integer shapes accept only exact integers", () => {
  for (const n of [0, -0, -1, 2 ** 53 - 1]) {
    assert.ok(integer.test(n) && bigInteger.test(n));
  }
  for (const n of [0.5, 2 ** 53, 1e20, 1e300, Infinity, NaN, "1", null]) {
    assert.ok(!integer.test(n) && !bigInteger.test(n));
  }
  assert.ok(!integer.test(2n ** 53n) && bigInteger.test(2n ** 53n));
});

Deno.test("shapes: json checks the keys and the depth of objects", () => {
  assert.ok(json.test({ "🐢": "🐢", a: nested(499) }));
  assert.ok(!json.test({ a: nested(500) }));
  assert.ok(!json.test({ "\ud800": 1 }));
});

Deno.test("shapes: a shape describes the values that it expects", () => {
  const descriptions: [Shape<unknown>, string][] = [
    [natural, "integer from 0 to 2^53 - 1"],
    [list(json), "[any]"],
    [tuple(literal("r"), bigInteger), '["r", integer]'],
    [either(string, literal(null)), "string or null"],
    [record(boolean), "{string: boolean}"],
    [object({ a: integer, b: optional(string) }), "{a: integer, b: string?}"],
  ];
  for (const [shape, text] of descriptions) assert.equal(shape.expected, text);
});

Deno.test("shapes: the error for a field that is not a shape names the field", () => {
  for (const total of ["number", Number, undefined, { x: json }]) {
    // @ts-expect-error: the total is not a shape
    const error = thrownBy(() => object({ id: string, total }));
    assertNames(error, "TypeError", "total");
  }
});
