import assert from "node:assert/strict";
import {
  appendRun,
  json,
  type Run,
  runsOf,
  Sequences,
  versionVector,
} from "@glomers/maelstrom";

const sequences = (...runs: Run<string>[]) => {
  const replica = new Sequences<string>();
  replica.add(runs);
  return replica;
};

Deno.test("sequences: appended values are numbered from 0 for each origin", () => {
  const replica = new Sequences<string>();
  const numbers = [replica.append("a", "x"), replica.append("b", "y")];
  assert.deepEqual([...numbers, replica.append("a", "z")], [0, 0, 1]);
  assert.deepEqual(replica.pick("a", [1, 7, 0]), [["a", 1, ["z"]], ["a", 0, [
    "x",
  ]]]);
  assert.deepEqual(replica.pick("a", [0, 1]), [["a", 0, ["x", "z"]]]);
  assert.deepEqual(replica.versions(), { a: [0, 2], b: [0, 1] });
});

Deno.test("sequences: add ignores known positions and keeps their first value", () => {
  const replica = sequences(["a", 0, ["x", "y"]]);
  assert.deepEqual(replica.add([["a", 1, ["other", "z"]]]), [["a", 2, ["z"]]]);
  assert.deepEqual(replica.pick("a", [1]), [["a", 1, ["y"]]]);
});

Deno.test("sequences: an out-of-order value leaves a hole until the earlier values arrive", () => {
  const replica = sequences(["a", 2, ["z"]]);
  assert.deepEqual(replica.versions(), { a: [2, 3] });
  replica.add([["a", 0, ["x"]]]);
  assert.deepEqual(replica.versions(), { a: [0, 1, 2, 3] });
  replica.add([["a", 1, ["y"]]]);
  assert.deepEqual(replica.versions(), { a: [0, 3] });
});

Deno.test("sequences: missing returns the lowest numbers first, up to the limit", () => {
  const replica = sequences(["a", 0, ["0", "1", "2", "3"]], ["b", 5, [
    "5",
    "6",
  ]]);
  const peerVersions = { a: [1, 2] };
  assert.deepEqual(replica.missing(peerVersions), [
    ["a", 0, ["0"]],
    ["a", 2, ["2", "3"]],
    ["b", 5, ["5", "6"]],
  ]);
  assert.deepEqual(replica.missing(peerVersions, { limit: 2 }), [
    ["a", 0, ["0"]],
    ["a", 2, ["2"]],
  ]);
  const last = replica.missing(peerVersions, { limit: 4 }).at(-1);
  assert.deepEqual(last, ["b", 5, ["5"]]);
});

Deno.test("sequences: missing can be restricted to an earlier version vector", () => {
  const replica = sequences(["a", 0, ["0"]]);
  const among = replica.versions();
  replica.add([["a", 1, ["1"]], ["b", 0, ["new"]]]);
  assert.deepEqual(replica.missing({}, { among }), [["a", 0, ["0"]]]);
  assert.deepEqual(replica.missing({}, { among: { a: [0, 9] } }), [
    ["a", 0, ["0", "1"]],
  ], "only stored values are returned");
});

Deno.test("sequences: origins may have any name", () => {
  const names = ["__proto__", "constructor", "toString", ""];
  const replica = sequences(
    ...names.map((name): Run<string> => [name, 0, [name]]),
  );
  const read: unknown = JSON.parse(JSON.stringify(replica.versions()));
  assert(versionVector.test(read));
  assert.deepEqual(replica.missing(read), []);
  assert.equal(replica.lacks(read), false);
  assert.equal(replica.missing({}).length, names.length);
  assert.equal(new Sequences().lacks(read), true);
});

Deno.test("sequences: appendRun merges a run that continues the previous run", () => {
  const runs: Run<string>[] = [];
  appendRun(runs, "a", 3, ["x"]);
  appendRun(runs, "a", 4, ["y"]);
  appendRun(runs, "a", 6, ["z"]);
  appendRun(runs, "b", 7, ["w"]);
  assert.deepEqual(runs, [
    ["a", 3, ["x", "y"]],
    ["a", 6, ["z"]],
    ["b", 7, ["w"]],
  ]);
});

Deno.test("sequences: the message schemas reject invalid version vectors and runs", () => {
  for (const ranges of [[], [0, 1], [3, 5, 7, 9]]) {
    assert(versionVector.test({ a: ranges }), `${ranges}`);
  }
  const bad = [[0], [1, 0], [0, 0], [-1, 2], [0, 2, 2, 3], [0.5, 1], "0", null];
  for (const ranges of bad) {
    assert(!versionVector.test({ a: ranges }), `${ranges}`);
  }
  assert(runsOf(json).test([["a", 0, [null, 1]]]));
  assert(!runsOf(json).test([["a", -1, [1]]]));
  assert(!runsOf(json).test([["a", 2 ** 53, [1]]]));
});

Deno.test("sequences: sequence numbers stay below 2^52, so that the end of a run is exact", () => {
  assert(runsOf(json).test([["a", 2 ** 52 - 1, [1]]]));
  assert(!runsOf(json).test([["a", 2 ** 52, [1]]]));
});

Deno.test("sequences: a version vector is an object whose entries are all valid", () => {
  assert(versionVector.test({}));
  const bad = [null, 1, [], { a: [], b: [0] }, { a: [], "\ud800": [] }];
  for (const vector of bad) {
    assert(!versionVector.test(vector), JSON.stringify(vector));
  }
});

Deno.test("sequences: the message schemas describe the numbers that they expect", () => {
  assert.match(versionVector.expected, /integer/);
  assert.match(runsOf(json).expected, /integer/);
});

Deno.test("sequences: append continues after the last known value, even beyond a hole", () => {
  const replica = sequences(["a", 0, ["x"]], ["a", 5, ["y"]]);
  assert.equal(replica.append("a", "z"), 6);
});

/** The 16 subsets of the sequence numbers 0 to 3, each in ascending order. */
const SUBSETS: readonly number[][] = Array.from(
  { length: 16 },
  (_, bits) => [0, 1, 2, 3].filter((n) => bits & (1 << n)),
);

/** Creates a replica in which each value is its own sequence number. */
function replicaOf(numbers: readonly number[]): Sequences<number> {
  const replica = new Sequences<number>();
  replica.add(numbers.map((n): Run<number> => ["a", n, [n]]));
  return replica;
}

const valuesOf = (runs: readonly Run<number>[]): number[] =>
  runs.flatMap(([, , values]) => values);

Deno.test("sequences: a replica counts and receives exactly the values that it lacks", () => {
  for (const sent of SUBSETS) {
    for (const held of SUBSETS) {
      const [sender, receiver] = [replicaOf(sent), replicaOf(held)];
      const lacking = sent.filter((n) => !held.includes(n));
      assert.equal(receiver.countLacking(sender.versions()), lacking.length);
      const runs = sender.missing(receiver.versions());
      assert.deepEqual(valuesOf(runs), lacking);
      assert.deepEqual(receiver.add(sender.missing({})), runs);
      const union = replicaOf([...held, ...lacking].toSorted());
      assert.deepEqual(receiver.versions(), union.versions());
    }
  }
});

Deno.test("sequences: missing returns only the values that are both known and in `among`", () => {
  for (const known of SUBSETS) {
    for (const allowed of SUBSETS) {
      const among = replicaOf(allowed).versions();
      assert.deepEqual(
        valuesOf(replicaOf(known).missing({}, { among })),
        known.filter((n) => allowed.includes(n)),
      );
    }
  }
});
