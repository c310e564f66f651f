import assert from "node:assert/strict";
import { type Body, message, Node } from "@glomers/maelstrom";
import { PauseDetector } from "@glomers/maelstrom/pause-detector";

/** Creates a detector with a manual clock. */
function detector() {
  let time = 0;
  const pauses = new PauseDetector(() => time);
  const advance = (ms: number) => void (time += ms);
  /** Returns the age of input that is read `ms` after the last observation. */
  const readAfter = (ms: number) => {
    advance(ms);
    pauses.observe();
    return pauses.inputAge;
  };
  return { pauses, advance, readAfter };
}

Deno.test("pause detector: input has no age while the process keeps running", () => {
  const { readAfter } = detector();
  assert.deepEqual([250, 250, 999, 0].map(readAfter), [0, 0, 0, 0]);
});

Deno.test("pause detector: the backlog after a pause is as old as the pause", () => {
  const { readAfter } = detector();
  assert.deepEqual([6000, 100, 100, 100].map(readAfter), [6000, 6100, 6200, 0]);
});

Deno.test("pause detector: pauses in quick succession add up", () => {
  const { readAfter } = detector();
  assert.deepEqual([3000, 10, 3000].map(readAfter), [3000, 3010, 6010]);
  assert.deepEqual([300, 3000].map(readAfter), [0, 3000]);
});

Deno.test("pause detector: a blocked write is not a pause", () => {
  const { pauses, advance, readAfter } = detector();
  pauses.excluding(() => advance(60_000));
  assert.equal(readAfter(1), 0);
});

/**
 * Sends a node one request that has waited `age` ms and takes `duration` ms.
 */
async function handle(src: string, age: number, duration: number) {
  let time = 0;
  let handled = 0;
  const sent: Body[] = [];
  const logged: string[] = [];
  const node = new Node({
    args: [],
    now: () => time,
    inputAge: () => age,
    random: () => 0.5,
    setTimer: () => assert.fail("the node needs no timer"),
    send: (_src, _dest, text) => sent.push(JSON.parse(text)),
    log: (text) => logged.push(text),
  });
  node.on(message("work", {}, {}), async () => {
    handled++;
    await Promise.resolve();
    time += duration;
    return { type: "work_ok" as const };
  });
  const init = { type: "init", node_id: "n0", node_ids: ["n0", "n1"] };
  node.receive({ src: "c0", dest: "n0", body: { ...init, msg_id: 1 } });
  node.receive({ src, dest: "n0", body: { type: "work", msg_id: 2 } });
  await node.settled();
  const replies = sent.map(({ type }) => type);
  return { handled, replies, logged: logged.length };
}

Deno.test("lib: a client request that waited too long is dropped and logged", async () => {
  assert.deepEqual(await handle("c1", 4501, 0), {
    handled: 0,
    replies: ["init_ok"],
    logged: 1,
  });
});

Deno.test("lib: time spent waiting counts toward the deadline for a reply", async () => {
  const repliesAfter = async (ms: number) =>
    (await handle("c1", 3000, ms)).replies;
  assert.deepEqual(await repliesAfter(1000), ["init_ok", "work_ok"]);
  assert.deepEqual(await repliesAfter(2000), ["init_ok"]);
});

Deno.test("lib: a peer's request is answered however long it waited", async () => {
  const { replies } = await handle("n1", 60_000, 0);
  assert.deepEqual(replies, ["init_ok", "work_ok"]);
});
