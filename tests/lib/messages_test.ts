/** Tests the protocol: message types, the workloads' requests, and errors. */
import assert from "node:assert/strict";
import {
  array,
  ErrorCode,
  errorName,
  integer,
  isCode,
  json,
  message,
  type Node,
  optional,
  record,
  RpcError,
  type Shape,
  string,
  type Workload,
  type Workloads,
  workloads,
} from "@glomers/maelstrom";
import { messageOf } from "@glomers/maelstrom/basics";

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

Deno.test("messages: a message can be declared without fields", () => {
  // @ts-expect-error: the fields are missing
  assert.deepEqual(message("ping")().body, { type: "ping" });
});

Deno.test("messages: the answer to a request needs the type TYPE_ok and the declared fields", () => {
  const { answer } = restore();
  assert.ok(answer.test({ type: "restore_ok", names: [] }));
  assert.ok(!answer.test({ type: "restore", names: [] }));
  assert.ok(!answer.test({ type: "restore_ok" }));
});

type Exchange = [request: object, reply: object];

/** An example of every request of Maelstrom's workloads. */
const EXCHANGES: { [W in Workload]: Record<keyof Workloads[W], Exchange> } = {
  "echo": { echo: [{ echo: "a" }, { echo: "a" }] },
  "unique-ids": { generate: [{}, { id: ["n0", 1] }] },
  "broadcast": {
    topology: [{ topology: { n0: ["n1"] } }, {}],
    broadcast: [{ message: 1 }, {}],
    read: [{}, { messages: [1] }],
  },
  "g-set": { add: [{ element: 1 }, {}], read: [{}, { value: [1] }] },
  "g-counter": { add: [{ delta: 1 }, {}], read: [{}, { value: 2n ** 64n }] },
  "pn-counter": { add: [{ delta: -1 }, {}], read: [{}, { value: -1 }] },
  "kafka": {
    send: [{ key: "k", msg: 7 }, { offset: 0 }],
    poll: [{ offsets: { k: 0 } }, { msgs: { k: [[0, 7]] } }],
    commit_offsets: [{ offsets: { k: 0 } }, {}],
    list_committed_offsets: [{ keys: ["k"] }, { offsets: { k: 0 } }],
  },
  "lin-kv": {
    read: [{ key: 0 }, { value: 1 }],
    write: [{ key: 0, value: 1 }, {}],
    cas: [{ key: 0, from: 1, to: 2 }, {}],
  },
  "txn-list-append": {
    txn: [
      { txn: [["append", 0, 1], ["r", 0, null]] },
      { txn: [["append", 0, 1], ["r", 0, [1]]] },
    ],
  },
  "txn-rw-register": {
    txn: [
      { txn: [["w", 0, 1], ["r", 0, null]] },
      { txn: [["w", 0, 1], ["r", 0, 1]] },
    ],
  },
};

/** Asserts that a shape accepts an example, but only with all of its fields. */
function assertRequires(shape: Shape<unknown>, example: object): void {
  assert.ok(shape.test(example), shape.expected);
  for (const field of Object.keys(example)) {
    assert.ok(!shape.test({ ...example, [field]: undefined }), field);
  }
}

for (const [workload, exchanges] of Object.entries(EXCHANGES)) {
  Deno.test(`workloads: the messages of ${workload} require the protocol's fields`, () => {
    for (const [type, [request, reply]] of Object.entries(exchanges)) {
      const declared = Reflect.get(workloads, workload)[type];
      assert.equal(declared.type, type);
      assertRequires(declared.request, request);
      assertRequires(declared.reply, reply);
    }
  });
}

Deno.test("errors: each code has the protocol's name", () => {
  const names = Object.values(ErrorCode).map((code) => [code, errorName(code)]);
  assert.deepEqual(Object.fromEntries(names), {
    0: "timeout",
    1: "node-not-found",
    10: "not-supported",
    11: "temporarily-unavailable",
    12: "malformed-request",
    13: "crash",
    14: "abort",
    20: "key-does-not-exist",
    21: "key-already-exists",
    22: "precondition-failed",
    30: "txn-conflict",
    40: "not-a-member",
  });
  assert.equal(errorName(1000), undefined);
});

Deno.test("errors: an RpcError is any error with that name and a numeric code", () => {
  const error = (fields: object): Error => Object.assign(new Error(), fields);
  const fromAnotherCopy = error({ name: "RpcError", code: 14 });
  for (const genuine of [new RpcError(14, ""), fromAnotherCopy]) {
    assert.ok(genuine instanceof RpcError);
    assert.ok(isCode(genuine, 14) && !isCode(genuine, 13));
  }
  const others: unknown[] = [
    null,
    { name: "RpcError", code: 14 },
    error({ code: 14 }),
    error({ name: "RpcError" }),
    error({ name: "RpcError", code: "14" }),
  ];
  for (const other of others) {
    assert.ok(!(other instanceof RpcError) && !isCode(other, 14));
  }
});

Deno.test("errors: a subclass of RpcError matches only its own instances", () => {
  class Conflict extends RpcError {}
  const errors = [new Conflict(30, "lost"), new RpcError(0, "timed out")];
  assert.deepEqual(errors.map((error) => error instanceof Conflict), [
    true,
    false,
  ]);
  assert.ok(errors.every((error) => error instanceof RpcError));
});

Deno.test("errors: messageOf accepts any thrown value", () => {
  const thrown = [new RpcError(14, "lost"), "text", null];
  assert.deepEqual(thrown.map(messageOf), ["lost", "text", "null"]);
});
