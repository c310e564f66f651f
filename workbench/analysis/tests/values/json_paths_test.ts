import assert from "node:assert/strict";
import { PathIndex } from "../../values/json_paths.ts";

/**
 * Lists the numbers in each body, each prefixed with a letter that identifies
 * its path.
 */
function scanned(...bodies: string[]): string[] {
  const places = new PathIndex();
  const letters = new Map<number, string>();
  return bodies.map((body) => {
    const found: string[] = [];
    places.scan("news", body, (json, place) => {
      const value = Number(json);
      if (Number.isNaN(value)) return;
      const letter = letters.getOrInsertComputed(
        place,
        () => String.fromCharCode(97 + letters.size),
      );
      found.push(`${letter}${value}`);
    });
    return found.join(" ");
  });
}

Deno.test("paths: numbers at the same path in different messages share an ID", () => {
  assert.deepEqual(
    scanned(
      '{"type":"news","msg_id":7,"value":1,"of":[["n0",3,[4,5]],["n1",6,[8]]]}',
      '{"value":2,"of":[["n0",9]],"type":"news","in_reply_to":3}',
    ),
    ["a1 b3 c4 d5 b6 c8", "a2 b9"],
  );
});

Deno.test("paths: keys that are node names share one path", () => {
  assert.deepEqual(
    scanned('{"have":{"n0":1,"n1":2},"a\\"1":{"b":"5"},"x":-1.5e2}'),
    ["a1 a2 b-150"],
  );
});

Deno.test("paths: truncated JSON is read as far as possible, and invalid JSON does not throw", () => {
  assert.deepEqual(
    scanned('{"all":[1,2,33… (90 characters)', "]]}{[[1", "", "[2"),
    ["a1 b2", "c1", "", "d2"],
  );
});

Deno.test("paths: a field covers all array positions, and strings, booleans and numeric keys are visited", () => {
  const places = new PathIndex();
  const found: [json: string, field: string][] = [];
  places.scan(
    "gossip",
    '{"type":"gossip","all":[1,"2",false,null],"seen":{"3":true}}',
    (json, place) => found.push([json, places.fieldOf(place)]),
  );
  const fields = Map.groupBy(found, ([, field]) => field).values();
  assert.deepEqual(
    fields.map((scalars) => scalars.map(([json]) => json)).toArray(),
    [["1", '"2"', "false"], ['"3"'], ["true"]],
  );
});
