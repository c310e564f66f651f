import assert from "node:assert/strict";
import { stringifyJson } from "@glomers/common";
import { JournalView } from "../../causes/journal_view.ts";
import { Recording } from "../../run/recording.ts";
import { WriteBases } from "../../stores/lost_updates.ts";
import { StoreLog } from "../../stores/store_requests.ts";

type Exchange = [
  node: string,
  request: Record<string, unknown>,
  reply?: object,
];

/** Returns the log of successive requests for one key of seq-kv. */
function logOf(...exchanges: readonly Exchange[]): StoreLog {
  const recording = new Recording();
  let id = 0;
  const deliver = (src: string, dest: string, body: object): void => {
    const message = { id, src, dest, text: stringifyJson(body) };
    recording.add({ ...message, type: "send", time: id });
    recording.add({ ...message, type: "recv", time: ++id });
  };
  for (const [node, fields, reply] of exchanges) {
    const request = { key: "k", msg_id: id, ...fields };
    deliver(node, "seq-kv", request);
    deliver("seq-kv", node, {
      type: `${fields.type}_ok`,
      in_reply_to: request.msg_id,
      ...reply,
    });
  }
  return new StoreLog(
    new JournalView({
      messages: recording.messages(),
      clients: [],
      operations: [],
    }),
  );
}

const write = (
  node: string,
  value: unknown,
): Exchange => [node, { type: "write", value }];
const read = (
  node: string,
  value: unknown,
): Exchange => [node, { type: "read" }, { value }];
const storedBy = ({ updates }: StoreLog): unknown[] =>
  updates.map(({ value }) => value);

Deno.test("store log: a cas that succeeds on an old state stores nothing", () => {
  const log = logOf(write("n0", 1), write("n0", 2), ["n1", {
    type: "cas",
    from: 1,
    to: 1,
  }]);
  assert.deepEqual(storedBy(log), [1, 2]);
});

Deno.test("store log: a write without a msg_id takes effect", () => {
  const log = logOf(write("n0", 1), ["n0", {
    type: "write",
    value: 2,
    msg_id: undefined,
  }]);
  assert.deepEqual(storedBy(log), [1, 2]);
});

Deno.test("store log: large integers are exact", () => {
  assert.deepEqual(storedBy(logOf(write("n0", 2n ** 60n + 1n))), [
    2n ** 60n + 1n,
  ]);
});

Deno.test("lost updates: only the second of two writes after equal reads has an outdated basis", () => {
  const log = logOf(
    write("n0", 1),
    read("n0", 1),
    read("n1", 1),
    write("n0", 3),
    write("n1", 4),
  );
  const bases = new WriteBases(log, () => true);
  assert.deepEqual(
    log.updates.map((update) => bases.outdatedOf(update)?.node),
    [undefined, undefined, "n1"],
  );
});
