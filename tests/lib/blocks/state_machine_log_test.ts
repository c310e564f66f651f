/** Tests how a `StateMachine` fills the slots of its log, and reads them back. */
import assert from "node:assert/strict";
import { type Body, StateMachine, string } from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";
import { listed } from "../../support/sizes.ts";
import {
  type Batch,
  get,
  hear,
  keysReadBy,
  put,
  say,
  startCluster,
  store,
  UNUSED,
  wordsAt,
} from "../../support/words.ts";

const LATENCY = 10;
const SEGMENT = 128;

const words = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${i}`);

/** Returns the batch of a slot, whose only word is the slot's number. */
const batchOf = (slot: number): Batch => ["n9/0", UNUSED + slot, [`${slot}`]];

const segmentOf = (index: number): Batch[] => {
  const end = (index + 1) * SEGMENT;
  return [["n9/0", UNUSED + end - 1, words(end).slice(-SEGMENT)]];
};

/** Stores the first slots of a log, and the segments that they complete. */
function fill(cluster: Cluster, slots: number): void {
  for (let slot = 0; slot < slots; slot++) store(cluster, slot, batchOf(slot));
  for (let index = 0; (index + 1) * SEGMENT <= slots; index++) {
    put(cluster, `segment/${index}`, segmentOf(index));
  }
}

/** Reports slots that `fill` has stored to n0. */
function report(cluster: Cluster, ...indices: number[]): void {
  const slots = indices.map((slot) => [slot, [batchOf(slot)]]);
  cluster.send("n1", "n0", { type: "written", slots });
}

/** Starts n0 beside a peer that the test plays. */
async function startLearner(latency = LATENCY): Promise<Cluster> {
  const cluster = await startCluster(2, latency);
  cluster.kill("n1");
  await cluster.restart(["n0"]);
  await wordsAt(cluster, "n0"); // The next poll is 750 ms away.
  cluster.sent.length = 0;
  return cluster;
}

// ------------------------------------------------------------------- proposals

Deno.test("state machine: a writer that loses a slot applies the winner, and takes the next slot", async () => {
  const cluster = await startLearner();
  fill(cluster, 1);
  assert.equal((await cluster.call("n0", say({ word: "mine" }))).place, 1);
  assert.deepEqual(await wordsAt(cluster, "n0"), ["0", "mine"]);
});

Deno.test("state machine: a writer recognizes its own slot after the reply is lost", async () => {
  const cluster = await startLearner();
  let left = 1;
  cluster.isLost = (src) => src === "lin-kv" && left-- > 0;
  await cluster.call("n0", say({ word: "mine" }));
  await cluster.pass(100);
  assert.ok(cluster.sent.some(({ body }) => body.type === "written"));
  assert.equal(get(cluster, 1), undefined);
});

Deno.test("state machine: the late write of an earlier incarnation is not mistaken for a node's own", async () => {
  const cluster = await startLearner();
  let late: Body | undefined;
  cluster.isLost = (_src, _dest, body) => Boolean(late = body);
  cluster.submit("n0", say({ word: "same" }).body);
  await cluster.pass(1);
  cluster.isLost = undefined;
  await cluster.restart(["n0"]);
  await wordsAt(cluster, "n0");
  cluster.linKv.apply(late!);
  assert.equal((await cluster.call("n0", say({ word: "same" }))).place, 1);
});

Deno.test("state machine: every node skips a slot that holds another program's value or an old call for help", async () => {
  const cluster = await startCluster(2);
  put(cluster, 1, { not: "an entry" });
  put(cluster, 2, ["", [["help", 0, []]]]); // Earlier releases stored these.
  for (const word of ["a", "b"]) await cluster.call("n0", say({ word }));
  await cluster.restart(["n0"]);
  await cluster.pass(1000);
  for (const id of cluster.ids) {
    assert.deepEqual(await wordsAt(cluster, id), ["a", "b"]);
  }
  assert.deepEqual(get(cluster, 1), { not: "an entry" });
});

// -------------------------------------------------------------- gaps and polls

Deno.test("state machine: slots wait behind a gap, which is read 100 ms after it opens", async () => {
  const cluster = await startLearner();
  fill(cluster, 4);
  report(cluster, 1, 3);
  await cluster.pass(LATENCY + 99);
  assert.deepEqual(await wordsAt(cluster, "n0"), []);
  assert.deepEqual(keysReadBy(cluster, "n0"), []);
  await cluster.pass(2 + 2 * LATENCY);
  assert.deepEqual(await wordsAt(cluster, "n0"), words(4));
  assert.deepEqual(keysReadBy(cluster, "n0").slice(0, 2), ["0", "2"]);
});

Deno.test("state machine: a gap that closes quickly is not read", async () => {
  const cluster = await startLearner();
  report(cluster, 1);
  await cluster.pass(50);
  report(cluster, 0);
  await cluster.pass(400);
  assert.deepEqual(await wordsAt(cluster, "n0"), words(2));
  assert.deepEqual(keysReadBy(cluster, "n0"), []);
});

Deno.test("state machine: an idle node polls every 750 ms", async () => {
  const cluster = await startLearner();
  for (let polls = 0; polls < 3; polls++) {
    await cluster.pass(700);
    assert.equal(keysReadBy(cluster, "n0").length, polls);
    await cluster.pass(50);
  }
});

Deno.test("state machine: new slots postpone the poll, but repeated reports do not", async () => {
  const cluster = await startLearner();
  for (const slot of [0, 1, 2, 3]) {
    report(cluster, slot);
    await cluster.pass(400);
  }
  assert.deepEqual(keysReadBy(cluster, "n0"), []);
  report(cluster, 0);
  await cluster.pass(400);
  assert.deepEqual(keysReadBy(cluster, "n0"), ["4"]);
});

for (const missed of [0, 1, 2, 3, 100]) {
  Deno.test(`state machine: on a fast network, a poll that finds ${missed} slots takes at most two reads for each`, async () => {
    const cluster = await startLearner(1);
    fill(cluster, missed);
    await cluster.pass(800);
    assert.deepEqual(await wordsAt(cluster, "n0"), words(missed));
    const { length } = keysReadBy(cluster, "n0");
    assert.ok(length <= Math.max(2 * missed, 1), `${length} reads`);
  });
}

Deno.test("state machine: a node that finds unreported slots reads ahead, unless the network is slow", async () => {
  async function lastSlotRead(latency: number): Promise<number> {
    const cluster = await startLearner(latency);
    await cluster.pass(20_000);
    fill(cluster, 3);
    cluster.sent.length = 0;
    await cluster.pass(20_000);
    assert.deepEqual(await wordsAt(cluster, "n0"), words(3));
    return Math.max(...keysReadBy(cluster, "n0").map(Number));
  }
  assert.equal(await lastSlotRead(100), 12);
  assert.equal(await lastSlotRead(300), 3);
});

// -------------------------------------------------------- segments and restarts

Deno.test("state machine: the writer of a segment's last slot stores its commands, and each lane's last number", async () => {
  const cluster = await startLearner();
  report(cluster, ...Array(SEGMENT - 1).keys());
  const batch: Batch = ["n1/0", UNUSED + 500, ["last"]];
  cluster.send("n1", "n0", { type: "append", batch });
  await cluster.pass(100);
  assert.deepEqual(get(cluster, "segment/0"), [
    ["n9/0", UNUSED + SEGMENT - 2, [...words(SEGMENT - 1), "last"]],
    ["n1/0", UNUSED + 500, []],
  ]);
});

Deno.test("state machine: a missing segment is stored by the next node that reads its slots, but not after a report", async () => {
  const cluster = await startLearner();
  fill(cluster, 8 * SEGMENT);
  cluster.linKv.delete("words/segment/0");
  report(cluster, ...Array(SEGMENT).keys());
  await cluster.pass(100);
  assert.equal(get(cluster, "segment/0"), undefined);
  await cluster.restart(["n0"]);
  assert.deepEqual(await wordsAt(cluster, "n0"), words(8 * SEGMENT));
  assert.deepEqual(get(cluster, "segment/0"), segmentOf(0));
  assert.ok(!keysReadBy(cluster, "n0").includes(`${7 * SEGMENT}`));
});

for (const slots of [0, 1, 127, 128, 129, 255, 256, 257, 1000]) {
  Deno.test(`state machine: a restarted node applies ${slots} slots in 7 round trips, and writes the next`, async () => {
    const cluster = await startLearner();
    fill(cluster, slots);
    const before = cluster.now();
    cluster.start("n0");
    const { place } = await cluster.call("n0", say({ word: "next" }));
    const roundTrips = (cluster.now() - before) / (2 * LATENCY);
    assert.ok(roundTrips <= 7 + 1, `${roundTrips} round trips`);
    assert.equal(place, slots);
    assert.deepEqual(await wordsAt(cluster, "n0"), [...words(slots), "next"]);
  });
}

Deno.test("state machine: a restarted node reads the slots of an invalid segment, and of no other", async () => {
  const cluster = await startLearner();
  fill(cluster, 3 * SEGMENT);
  put(cluster, "segment/1", "invalid");
  await cluster.restart(["n0"]);
  assert.deepEqual(await wordsAt(cluster, "n0"), words(3 * SEGMENT));
  const read = keysReadBy(cluster, "n0");
  assert.deepEqual(
    [0, 1, 2].map((index) => read.includes(`${index * SEGMENT + 5}`)),
    [false, true, false],
  );
});

Deno.test("state machine: reports during a restart are applied once, and are not mistaken for the log's end", async () => {
  const cluster = await startLearner();
  fill(cluster, 150);
  const step = listed({ quick: 3 * LATENCY, all: LATENCY / 2 });
  for (let delay = 0; delay <= 12 * LATENCY; delay += step) {
    for (const slots of [[0, 5], [127, 128], [129, 140]]) {
      cluster.start("n0");
      cluster.after(delay, () => report(cluster, ...slots));
      assert.deepEqual(await wordsAt(cluster, "n0"), words(150), `${delay}`);
      await cluster.pass(delay);
    }
  }
});

Deno.test("state machine: a node that cannot apply its log logs the error and serves no clients", async () => {
  const cluster = new Cluster((node) => {
    new StateMachine(node, "words", {
      command: string,
      apply: () => assert.fail("no room"),
    });
    node.on(hear, () => ({ type: "hear_ok", words: [] }));
  }, { latency: LATENCY, log: () => {} });
  fill(cluster, 300);
  assert.equal(await cluster.submit("n0", hear().body).first(), undefined);
  assert.match(cluster.log.join(), /no room/);
});
