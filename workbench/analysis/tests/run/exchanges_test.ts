/**
 * Tests which reply answers which request.
 */
import assert from "node:assert/strict";
import { messagesOf } from "@glomers/test-support/runs";
import { findEarlyRetries } from "../../run/early_retries.ts";
import { Exchanges } from "../../run/exchanges.ts";

type Row = [from: string, to: string, text: string, arrivals?: number[]];

/** Sends message `i` at time `i`. By default, it arrives before the next one. */
const pair = (...rows: Row[]): Exchanges =>
  new Exchanges(rows.map(([from, to, text, arrivals], i) => (
    { position: i, from, to, text, sent: i, arrivals: arrivals ?? [i + 0.5] }
  )));

const requestOf = (exchanges: Exchanges, reply: number): number | undefined =>
  exchanges.receiptOf(reply)?.request.position;

const REQUEST = '{"msg_id":1}';
const REPLY = '{"in_reply_to":1}';
const LOST: number[] = [];

Deno.test("exchanges: a reply to a client answers every forwarded copy", () => {
  const exchanges = pair(["c1", "n0", REQUEST], ["c1", "n1", REQUEST], [
    "c2",
    "n1",
    REQUEST,
  ], ["n1", "c1", REPLY]);
  assert.deepEqual([...exchanges.forwards], [[0, 1]]);
  assert.deepEqual([0, 1, 2].map((i) => exchanges.repliesTo(i)), [
    [3],
    [3],
    [],
  ]);
  assert.equal(requestOf(exchanges, 3), 1);
  assert.deepEqual([0, 1, 2].filter((i) => exchanges.isUnanswered(i)), [2]);
});

Deno.test("exchanges: a request that a third node answers is not unanswered", () => {
  for (const requester of ["c1", "n2"]) {
    const exchanges = pair([requester, "n0", REQUEST], [
      "n1",
      requester,
      REPLY,
    ]);
    assert.equal(requestOf(exchanges, 1), requester === "c1" ? 0 : undefined);
    assert(!exchanges.isUnanswered(0));
  }
});

Deno.test("exchanges: the IDs of a wrapped message are ignored", () => {
  for (const wrapped of [REQUEST, REPLY, JSON.stringify(`}${REPLY}`)]) {
    const exchanges = pair(
      ["n0", "n1", `{"body":${wrapped},"msg_id":2,"copy":${wrapped}}`],
      ["n1", "n0", REPLY],
      ["n1", "n0", '{"in_reply_to":2}'],
    );
    assert(exchanges.isRequest(0));
    assert.deepEqual(exchanges.repliesTo(0), [2]);
  }
});

Deno.test("exchanges: a reused ID refers to the request that arrived last", () => {
  const exchanges = pair(
    ["n0", "n1", REQUEST, [2.5]],
    ["n0", "n1", REQUEST, [1.5, 3.5]],
    ["n1", "n0", REPLY],
    ["n1", "n0", REPLY],
    ["n1", "n0", REPLY],
  );
  assert.deepEqual([2, 3, 4].map((i) => requestOf(exchanges, i)), [1, 0, 1]);
  assert.equal(exchanges.forwards.size, 0);
});

Deno.test("exchanges: a reply settles retries, but no other use of their ID", () => {
  const exchanges = pair(
    ["n0", "n2", REQUEST],
    ["n0", "n1", REQUEST, LOST],
    ["n0", "n1", REQUEST],
    ["n1", "n0", REPLY, [4.5]],
    ["n0", "n1", REQUEST, LOST],
    ["n0", "n1", REQUEST],
  );
  assert.equal(requestOf(exchanges, 3), 2);
  const unanswered = [0, 1, 2, 4, 5].filter((i) => exchanges.isUnanswered(i));
  assert.deepEqual(unanswered, [0, 5]);
});

Deno.test("exchanges: a truncated body is paired only by a complete ID", () => {
  const reply = '{"inner":{"in_reply_to":1},"in_reply_to":12,"text":"}"}';
  for (let length = 1; length <= reply.length; length++) {
    const text = reply.slice(0, length);
    const hasId = text.includes("12,");
    const exchanges = pair(["n0", "n1", REQUEST], [
      "n0",
      "n1",
      '{"msg_id":12,"values":[1,',
    ], ["n1", "n0", text]);
    assert.equal(requestOf(exchanges, 2), hasId ? 1 : undefined, text);
    assert.equal(exchanges.isUnanswered(0), hasId, text);
    assert(!exchanges.isUnanswered(1), text);
  }
});

Deno.test("exchanges: a request whose ID was cut off is not unanswered", () => {
  const exchanges = pair(["n0", "n1", '{"values":[1,'], ["n1", "n0", REPLY]);
  assert(!exchanges.isUnanswered(0));
});

Deno.test("exchanges: a retry that reuses its ID is early if the first copy is answered", () => {
  const messages = messagesOf([
    { from: "n0", to: "n1", sent: 0, ended: 100, body: { msg_id: 1 } },
    { from: "n0", to: "n1", sent: 50, ended: 150, body: { msg_id: 1 } },
    { from: "n1", to: "n0", sent: 100, ended: 200, body: { in_reply_to: 1 } },
  ]);
  assert.deepEqual(findEarlyRetries(messages), {
    count: 1,
    total: 3,
    roundTrip: 200,
  });
});
