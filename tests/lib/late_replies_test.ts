import assert from "node:assert/strict";
import { type Body, message, Node } from "@glomers/maelstrom";
import { BlockedQueue, PauseDetector } from "@glomers/maelstrom/late-replies";

/** Creates a detector of blocked queues, for a node with a manual clock. */
function blockedQueue() {
  const node = { now: 0, isStarting: false, isWaiting: false };
  const queue = new BlockedQueue({
    now: () => node.now,
    isStarting: () => node.isStarting,
    isWaiting: () => node.isWaiting,
  });
  let lastId = 0;
  /** Calls a service that replies after `ms`, with a retry every 100 ms. */
  function call(ms: number): void {
    const [id, sentAt] = [lastId + 1, node.now];
    for (; node.now < sentAt + ms; node.now += 100) {
      queue.calledService(++lastId);
    }
    queue.fromServer(id, sentAt);
  }
  /** Returns the age of a request that follows a silence and a peer's message. */
  function ageAfterSilence(ms: number): number {
    node.now += ms;
    queue.fromServer();
    return queue.fromClient("c1");
  }
  return { node, queue, call, ageAfterSilence };
}

function onSlowNetwork(): ReturnType<typeof blockedQueue> {
  const setting = blockedQueue();
  setting.call(1500);
  setting.call(1500);
  return setting;
}

Deno.test("blocked queue: the requests behind a slow message are as old as the stall", () => {
  const { node, queue, ageAfterSilence } = onSlowNetwork();
  assert.equal(ageAfterSilence(3000), 2600);
  queue.fromServer();
  assert.equal(queue.fromClient("c2"), 2600);
  assert.equal(queue.fromClient("c1"), 0, "the client's next request");
  node.now += 100;
  assert.equal(queue.fromClient("c3"), 0, "a request after the burst");
  assert.equal(ageAfterSilence(1000), 600, "the next stall");
});

Deno.test("blocked queue: a request that ends a silence was not blocked", () => {
  const { node, queue } = onSlowNetwork();
  node.now += 6000;
  assert.equal(queue.fromClient("c1"), 0);
  queue.fromServer();
  assert.equal(queue.fromClient("c2"), 0);
});

Deno.test("blocked queue: a reply blocks nothing before its request was sent", () => {
  const { node, queue, call } = onSlowNetwork();
  node.now += 6000;
  call(500);
  assert.equal(queue.fromClient("c1"), 100);
});

Deno.test("blocked queue: the silence before a final read is no stall, unless a reply is missing", () => {
  for (const isWaiting of [false, true]) {
    const { node, queue, ageAfterSilence } = onSlowNetwork();
    node.isWaiting = isWaiting;
    queue.fromClient("c1");
    assert.equal(ageAfterSilence(10_400), isWaiting ? 10_000 : 0);
  }
});

Deno.test("blocked queue: a silence on a fast network is no stall, even after one slow reply", () => {
  const { call, ageAfterSilence } = blockedQueue();
  [200, 1200, 3000, 1200].forEach((ms) => call(ms));
  assert.equal(ageAfterSilence(6000), 0);
});

Deno.test("blocked queue: slow replies count only while they are recent", () => {
  const { node, queue, ageAfterSilence } = onSlowNetwork();
  node.now += 15_000;
  queue.fromClient("c2");
  assert.equal(ageAfterSilence(6000), 0);
});

Deno.test("blocked queue: a pause or a clock jump does not make the network look slow", () => {
  const { node, queue, ageAfterSilence } = blockedQueue();
  for (const id of [1, 2, 3]) queue.calledService(id);
  node.now = 4000;
  for (const id of [1, 2, 3]) queue.fromServer(id, 0);
  assert.equal(ageAfterSilence(6000), 0);
});

Deno.test("blocked queue: without any reply from a service, only a node that is starting assumes a stall", () => {
  for (const isStarting of [false, true]) {
    const { node, queue, ageAfterSilence } = blockedQueue();
    node.isStarting = isStarting;
    queue.calledService(1);
    assert.equal(ageAfterSilence(6000), isStarting ? 5600 : 0);
  }
});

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
