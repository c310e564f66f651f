import assert from "node:assert/strict";
import { NEMESIS, type Op } from "../../history/history.ts";
import { checkFailover } from "../../checks/run/failover.ts";
import { ErrorCode } from "@glomers/maelstrom";
import { type CheckResult } from "../../findings/result.ts";

/** An event whose `at` field is its time in seconds. */
type Event = Partial<Op> & { readonly at: number };

const LIMIT = 5;

function checked(...events: readonly Event[]): CheckResult {
  const history = events.toSorted((a, b) => a.at - b.at).map((
    { at, ...op },
    index,
  ): Op => ({
    index,
    time: at * 1e9,
    type: "info",
    process: NEMESIS,
    f: "start-partition",
    ...op,
  }));
  return checkFailover(history, ["n0", "n1", "n2"], LIMIT);
}

const isValid = (...events: readonly Event[]): boolean =>
  checked(...events).valid === true;

/** Builds reads that end with an error, at the given times. */
const reads = (
  node: string,
  times: readonly number[],
  error: number = ErrorCode.temporarilyUnavailable,
): Event[] =>
  times.flatMap((at): Event[] => {
    const op = { process: 1, node, f: "read" };
    return [
      { ...op, at, type: "invoke" },
      { ...op, at: at + 0.1, type: "fail", error: [error, "no"] },
    ];
  });

const isolate = { at: 1, value: { n0: ["n1", "n2"], n1: ["n0"], n2: ["n0"] } };
const rejected = reads("n1", [7, 8, 9]);

Deno.test("failover: a majority that serves no request after the limit is unavailable", () => {
  assert.ok(!isValid(isolate, ...rejected));
  const served = reads("n2", [10], ErrorCode.keyDoesNotExist);
  assert.ok(isValid(isolate, ...rejected, ...served));
});

Deno.test("failover: the isolated node's requests do not count", () => {
  assert.ok(isValid(isolate, ...reads("n0", [7, 8, 9])));
  const served = reads("n0", [10], ErrorCode.keyDoesNotExist);
  assert.ok(!isValid(isolate, ...rejected, ...served));
});

Deno.test("failover: requests before the limit or after the partition do not count", () => {
  assert.ok(isValid(isolate, ...reads("n1", [5, 7, 8])));
  assert.ok(isValid(isolate, { at: 8.5, f: "stop-partition" }, ...rejected));
});

Deno.test("failover: a partial partition or a second fault excuses the majority", () => {
  assert.ok(isValid({ at: 1, value: { n0: ["n1"], n1: ["n0"] } }, ...rejected));
  assert.ok(isValid(isolate, { at: 2, f: "kill", value: ["n2"] }, ...rejected));
});

Deno.test("failover: the cuts of a fault script form a partition until the first heal", () => {
  const step = (at: number, f: string, peer: string): Event => ({
    at,
    f,
    value: ["n0", peer],
    byHand: true,
  });
  const cuts = [step(0.5, "cut", "n1"), step(1, "cut", "n2")];
  assert.ok(!isValid(...cuts, ...rejected));
  const [{ steps: [{ facts }] }] = checked(...cuts, ...rejected).findings!;
  assert.deepEqual(
    facts!.map((fact) => "operation" in fact && fact.operation),
    [1, 0],
    "every cut is evidence",
  );
  assert.ok(isValid(cuts[0], ...rejected));
  assert.ok(isValid(cuts[0], step(3, "cut", "n2"), ...rejected));
  assert.ok(isValid(...cuts, step(8.5, "heal", "n1"), ...rejected));
  assert.ok(isValid(...cuts, { at: 2, f: "kill", value: ["n2"] }, ...rejected));
});
