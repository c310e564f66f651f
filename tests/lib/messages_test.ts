/** Tests message types at compile time and at run time. */
import assert from "node:assert/strict";
import {
  array,
  integer,
  json,
  message,
  type Node,
  optional,
  record,
  string,
} from "@glomers/maelstrom";

const gossip = message("gossip", {
  sums: record(integer),
  note: json,
  more: optional(integer),
});
const restore = message("restore", {}, { names: array(string) });

/**
 * Lists type errors that `deno check` must report. This function is never
 * called.
 */
export function mistakes(node: Node): void {
  node.on(gossip, ({ sums, note, more }): void => {
    const total: number = sums.a + (more ?? 0);
    node.log(`${total} ${note}`);
  });
  node.on(restore, () => ({ type: "restore_ok", names: [] }));
  // @ts-expect-error: the names are strings
  node.on(restore, () => ({ type: "restore_ok", names: [1] }));
  // @ts-expect-error: the reply has the wrong type
  node.on(restore, () => ({ type: "gossip_ok", names: [] }));
  // @ts-expect-error: gossip declares no reply
  node.on(gossip, () => ({ type: "gossip_ok" }));

  node.send("n1", gossip({ sums: { a: 1 }, note: null }));
  // @ts-expect-error: the sums are numbers
  node.send("n1", gossip({ sums: { a: "1" }, note: null }));
  // @ts-expect-error: the note is required
  node.send("n1", gossip({ sums: {} }));
  // @ts-expect-error: `sum` is not a declared field
  node.send("n1", gossip({ sums: {}, note: null, sum: 1 }));
  // @ts-expect-error: the fields are missing
  node.send("n1", gossip());

  const names: Promise<{ names: string[] }> = node.rpc("n1", restore());
  const again: Promise<{ names: string[] }> = node.retry("n1", restore());
  Promise.all([names, again]);
  // @ts-expect-error: rpc requires a message that declares a reply
  node.rpc("n1", gossip({ sums: {}, note: null }));
}

Deno.test("messages: a message type creates and validates bodies", () => {
  const { body } = gossip({ sums: { a: 1 }, note: [null] });
  assert.deepEqual(body, { type: "gossip", sums: { a: 1 }, note: [null] });
  assert.ok(gossip.request.test(body));
  assert.ok(!gossip.request.test({ ...body, more: "1" }));
  assert.deepEqual(restore().body, { type: "restore" });
  assert.equal(restore.reply.expected, "{names: [string]}");
});
