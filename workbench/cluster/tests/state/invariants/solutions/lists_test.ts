/**
 * Tests the invariants of lists and registers, which apply under every
 * consistency model.
 */
import assert from "node:assert/strict";
import {
  type ListOperation,
  ListsInvariant,
  type ListStamp,
  type Revealed,
} from "../../../../state/invariants/solutions/lists.ts";
import { transactionHistory } from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

/**
 * Creates an invariant and a factory for fake nodes that report writes to it.
 */
function nodes({ isLasting = true } = {}) {
  const lists = new ListsInvariant();
  const reveal = (id: string) => {
    const state: Revealed = { isLasting, unsettled: [] };
    lists.revealed(id, state);
    return {
      unsettled: state.unsettled,
      appended(...list: readonly unknown[]) {
        state.came?.(["append", "x", list.at(-1)], list);
        return lists.check();
      },
      wrote(value: unknown, stamp?: ListStamp) {
        state.came?.(["w", "x", value], value, stamp);
        return lists.check();
      },
    };
  };
  return { lists, reveal };
}

Deno.test("lists: every node's list is a prefix of one common list", async (t) => {
  const { reveal } = nodes();
  const [a, b] = [reveal("n0"), reveal("n1")];
  assert.equal(a.appended(1), undefined);
  assert.equal(a.appended(1, 2), undefined);
  assert.equal(b.appended(1), undefined);
  assert.equal(b.appended(1, 2, { three: 3 }), undefined);
  assert.equal(a.appended(1, 2, { three: 3 }), undefined);
  await wording.assert(t, a.appended(1, 2, 4));
});

Deno.test("lists: a list may shrink only if its node was killed", async (t) => {
  const { lists, reveal } = nodes();
  reveal("n0").appended(1, 2);
  lists.killed("n0");
  const again = reveal("n0");
  assert.equal(again.appended(1), undefined);
  assert.equal(again.appended(1, 2), undefined);
  await wording.assert(t, again.appended(1));
});

Deno.test("lists: lists without durable storage are not checked after a kill", () => {
  const { lists, reveal } = nodes({ isLasting: false });
  reveal("n0").appended(1, 2);
  lists.killed("n0");
  assert.equal(reveal("n0").appended(3), undefined);
  assert.equal(lists.end(transactionHistory("append x 9")), undefined);
});

Deno.test("lists: a register never reverts, and each write has one value", async (t) => {
  const { reveal } = nodes();
  const [a, b] = [reveal("n0"), reveal("n1")];
  assert.equal(a.wrote("a", [1, "n0"]), undefined);
  assert.equal(a.wrote("c", [2, "n1"]), undefined);
  assert.equal(b.wrote("b", [1, "n1"]), undefined);
  assert.equal(b.wrote("c", [2, "n1"]), undefined);
  await wording.assert(t, b.wrote("b", [1, "n1"]));
  const other = nodes();
  other.reveal("n0").wrote("a", [1, ""]);
  await wording.assert(t, other.reveal("n1").wrote("b", [1, ""]));
});

Deno.test("lists: a key that is used as both a list and a register is not checked", () => {
  const { reveal } = nodes();
  const [a, b] = [reveal("n0"), reveal("n1")];
  a.appended(1, 2);
  assert.equal(b.wrote(5, [2, ""]), undefined);
  assert.equal(b.wrote(4, [1, ""]), undefined);
  assert.equal(a.appended(3), undefined);
});

Deno.test("lists: at the end, each acknowledged append is present once or still in flight", async (t) => {
  const end = (text: string, ...visible: readonly unknown[]) => {
    const { lists, reveal } = nodes();
    const node = reveal("n0");
    if (visible.length > 0) node.appended(...visible);
    const op: ListOperation = ["append", "x", 7];
    node.unsettled.push({ stamp: [1, "n0"], op });
    return lists.end(transactionHistory(text));
  };
  assert.equal(end("append x 1, append x 7", 1), undefined);
  assert.equal(end("info: append x 1"), undefined);
  assert.equal(end("info: append x 1", 1), undefined);
  assert.equal(end("append x 1, w x 1"), undefined);
  await wording.assert(t, end("append x 1, append x 2", 1));
  await wording.assert(t, end("append x 1", 1, 1));
  await wording.assert(t, end("fail: append x 1", 1));
});
