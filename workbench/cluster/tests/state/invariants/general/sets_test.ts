/** Tests the invariants of grow-only sets. */
import assert from "node:assert/strict";
import { SetsInvariant } from "../../../../state/invariants/general/sets.ts";
import { type History } from "@glomers/checkers/history";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

function nodes({ isLasting = false } = {}) {
  const sets = new SetsInvariant();
  const reveal = (id: string) => {
    const elements = new Map<string, unknown>();
    sets.revealed(id, { elements, isLasting });
    return {
      elements,
      adds(...values: readonly number[]) {
        for (const value of values) elements.set(`${value}`, value);
        return sets.check(id);
      },
    };
  };
  return { sets, reveal };
}

/** Returns a history with one acknowledged add. */
const added = (value: number): History => [
  { index: 0, time: 0, type: "invoke", process: 0, f: "add", value },
  { index: 1, time: 1, type: "ok", process: 0, f: "add", value },
];

Deno.test("sets: a running node's set never shrinks", async (t) => {
  const { sets, reveal } = nodes();
  const node = reveal("n0");
  assert.equal(node.adds(1, 2), undefined);
  assert.equal(node.adds(2, 3), undefined);
  node.elements.delete("1");
  await wording.assert(t, sets.check("n0"));
});

Deno.test("sets: an element that was replaced by another is reported as lost", async (t) => {
  const { sets, reveal } = nodes();
  const node = reveal("n0");
  node.adds(1, 2);
  node.elements.delete("1");
  assert.equal(node.adds(3), undefined);
  await wording.assert(t, sets.end([]));
});

Deno.test("sets: a kill may lose only the elements that no other node had", async (t) => {
  const { sets, reveal } = nodes();
  reveal("n0").adds(1, 2);
  const other = reveal("n1");
  other.adds(2);
  sets.killed("n0");
  reveal("n0");
  assert.equal(sets.end(added(1)), undefined);
  assert.equal(sets.end(added(2)), undefined);
  await wording.assert(t, sets.end(added(3)));
});

Deno.test("sets: with durable storage, a kill may lose no elements", async (t) => {
  const { sets, reveal } = nodes({ isLasting: true });
  reveal("n0").adds(1);
  sets.killed("n0");
  const again = reveal("n0");
  await wording.assert(t, sets.end([]));
  again.adds(1);
  assert.equal(sets.end(added(1)), undefined);
});
