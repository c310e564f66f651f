import assert from "node:assert/strict";
import { describeState } from "../../checks/linearizability/part.ts";
import { linearize } from "../../checks/linearizability/search/linearize.ts";
import { States } from "../../checks/linearizability/search/states.ts";

Deno.test("custom models: states that differ only inside a Map are distinct", () => {
  type Operation = { write: number } | { read: number };
  const model = {
    name: "map",
    init: { values: new Map([["x", 0]]) },
    step(state: { values: Map<string, number> }, operation: Operation) {
      if ("write" in operation) {
        return { values: new Map(state.values).set("x", operation.write) };
      }
      return state.values.get("x") === operation.read ? state : undefined;
    },
  };
  const verdict = (read: number) =>
    linearize(model, [
      { operation: { write: 1 }, begin: 0, end: 1 },
      { operation: { read }, begin: 2, end: 3 },
    ]).linearizable;
  assert.deepEqual([verdict(0), verdict(1)], [false, true]);
  assert.ok(describeState(model, model.init).includes('[["x",0]]'));
});

Deno.test("custom models: states have the same ID only if their contents are equal", () => {
  const distinct = () => [
    1,
    "1",
    1n,
    1.5,
    NaN,
    null,
    true,
    "true",
    [],
    {},
    new Map(),
    new Set(),
    [[]],
    [1],
    ["1"],
    [1n],
    [null],
    [NaN],
    { a: 1, b: 2 },
    { a: 2, b: 1 },
    { a: undefined },
    { b: undefined },
    [1, 2],
    new Map([[1, 2]]),
    new Set([1, 2]),
    new Set([2, 1]),
    new Date(1),
    new Date(2),
    Uint8Array.of(1),
    Uint8Array.of(2),
  ];
  const states = new States<unknown>({});
  const ids = distinct().map((state) => states.idOf(state));
  assert.deepEqual(ids, [...ids.keys()]);
  assert.deepEqual(distinct().map((state) => states.idOf(state)), ids);
  assert.equal(states.idOf({ b: 2, a: 1 }), states.idOf({ a: 1, b: 2 }));
});
