/** Tests the invariants of the counter's per-node sums. */
import assert from "node:assert/strict";
import { SumsInvariant } from "../../../../state/invariants/general/sums.ts";
import { type History, type Op } from "@glomers/checkers/history";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

function nodes() {
  const sums = new SumsInvariant();
  const reveal = (id: string) => {
    const state = new Map<string, [number, number]>();
    sums.revealed(id, state);
    return (owner: string, version: number, total: number) => {
      state.set(owner, [version, total]);
      return sums.check(id);
    };
  };
  return { sums, reveal };
}

/** Returns a history of adds at n0, each given by its value and outcome. */
const adds = (...ends: readonly [number, Op["type"]][]): History =>
  ends.flatMap(([value, type], i) => {
    const op = { process: i, f: "add", value, node: "n0", time: i };
    return [
      { ...op, index: 2 * i, type: "invoke" },
      { ...op, index: 2 * i + 1, type },
    ];
  });

Deno.test("sums: a version is never replaced by an older version", async (t) => {
  const { reveal } = nodes();
  const [show, other] = [reveal("n0"), reveal("n1")];
  assert.equal(show("n0", 2, 5), undefined);
  assert.equal(other("n0", 1, 3), undefined);
  await wording.assert(t, show("n0", 1, 3));
});

Deno.test("sums: a version has the same value on all nodes", async (t) => {
  const { reveal } = nodes();
  reveal("n0")("n0", 2, 5);
  await wording.assert(t, reveal("n1")("n0", 2, 4));
});

Deno.test("sums: the newest version must survive a kill", async (t) => {
  const { sums, reveal } = nodes();
  reveal("n0")("n0", 2, 5);
  sums.killed("n0");
  const again = reveal("n0");
  again("n0", 1, 3);
  await wording.assert(t, sums.end([]));
  again("n0", 2, 5);
  assert.equal(sums.end([]), undefined);
});

Deno.test("sums: a node's sum includes every add that it acknowledged", async (t) => {
  const { sums, reveal } = nodes();
  reveal("n0")("n0", 2, 5);
  assert.equal(sums.end(adds([2, "ok"], [3, "info"], [9, "fail"])), undefined);
  assert.equal(sums.end(adds([7, "ok"], [-2, "info"])), undefined);
  await wording.assert(t, sums.end(adds([7, "ok"], [-1, "info"])));
});
