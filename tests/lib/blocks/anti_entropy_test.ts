import assert from "node:assert/strict";
import { AntiEntropy, ErrorCode, integer, Sequences } from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";

/**
 * Creates three replicas. n0 and n1 start with `count` values, n2 with none.
 */
async function replicas(count: number, latency: number) {
  const values = Array.from({ length: count }, (_, i) => i);
  const byId = new Map<string, AntiEntropy<number>>();
  /** The size and kind of every delivery to n2. */
  const received: { count: number; isBulk: boolean }[] = [];
  const cluster = new Cluster((node) => {
    const known = new Sequences<number>();
    const antiEntropy = new AntiEntropy(node, known, {
      value: integer,
      onValues(runs, { isBulk }) {
        known.add(runs);
        received.push({ count: runs.flatMap((run) => run[2]).length, isBulk });
      },
    });
    node.onInit(() => {
      byId.set(node.id, antiEntropy);
      if (node.id !== "n2") known.add([["origin", 0, values]]);
    });
  }, { nodes: 3, latency });
  await cluster.ready();
  const at = (id: string) => byId.get(id) ?? assert.fail(id);
  return { cluster, at, received, all: { origin: [0, count] } };
}

for (const [count, isBulk] of [[100, false], [101, true]] as const) {
  Deno.test(`anti-entropy: pull and push each fill a gap of ${count} values`, async () => {
    for (const direction of ["pull", "push"]) {
      const { cluster, at, received, all } = await replicas(count, 10);
      if (direction === "pull") at("n2").pull("n0", all);
      else at("n0").push("n2", {});
      await cluster.pass(1000);
      assert.deepEqual(received, [{ count, isBulk }], direction);
    }
  });
}

Deno.test("anti-entropy: push considers only the given values", async () => {
  const { cluster, at, received } = await replicas(500, 10);
  at("n0").push("n2", { origin: [0, 2] }, { origin: [0, 5] });
  await cluster.pass(1000);
  assert.deepEqual(received, [{ count: 3, isBulk: false }]);
});

Deno.test("anti-entropy: a bulk transfer is sent once, however often it is requested", async () => {
  for (const latency of [1, 500, 3000]) {
    const { cluster, at, received, all } = await replicas(500, latency);
    for (let i = 0; i < 100; i++) {
      at("n2").pull("n0", all);
      await cluster.pass(100);
    }
    assert.deepEqual(received, [{ count: 500, isBulk: true }], `${latency}`);
  }
});

Deno.test("anti-entropy: a lost bulk transfer is repeated within a second", async () => {
  const { cluster, at, received, all } = await replicas(500, 10);
  at("n2").pull("n0", all);
  await cluster.pass(15);
  cluster.partition(["n0"], ["n2"]);
  await cluster.pass(10);
  cluster.heal();
  assert.equal(received.length, 0);
  for (let i = 0; i < 10; i++) {
    await cluster.pass(100);
    at("n2").pull("n0", all);
  }
  assert.deepEqual(received, [{ count: 500, isBulk: true }]);
});

Deno.test("anti-entropy: a transfer from a dead peer is retried with another peer", async () => {
  const { cluster, at, received, all } = await replicas(500, 10);
  cluster.kill("n0");
  at("n2").pull("n0", all);
  for (let i = 0; i < 40; i++) {
    at("n2").pull("n1", all);
    await cluster.pass(100);
  }
  assert.deepEqual(received, [{ count: 500, isBulk: true }]);
});

Deno.test("anti-entropy: replicas that agree send nothing", async () => {
  const { cluster, at, all } = await replicas(5, 10);
  at("n0").pull("n1", all);
  at("n0").push("n1", all);
  await cluster.pass(1000);
  assert.deepEqual(cluster.sent, []);
});

Deno.test("anti-entropy: each message type is refused without its fields", async () => {
  const { cluster } = await replicas(5, 10);
  const types = ["digest", "offer", "repair", "transfer", "transfer_data"];
  for (const type of types) {
    const reply = await cluster.submit("n0", { type }, "n1").first();
    assert.equal(reply?.code, ErrorCode.malformedRequest, type);
  }
});

Deno.test("anti-entropy: a node runs one transfer at a time, which takes one round trip", async () => {
  const { cluster, at, received, all } = await replicas(101, 10);
  at("n2").pull("n0", all);
  at("n2").pull("n1", all);
  await cluster.pass(21);
  assert.deepEqual(received, [{ count: 101, isBulk: true }]);
  await cluster.pass(1000);
  assert.equal(cluster.sent.length, 2);
});

Deno.test("anti-entropy: a request for a transfer is repeated until its own reply arrives", async () => {
  const { cluster, at, received, all } = await replicas(101, 10);
  cluster.partition(["n0"], ["n2"]);
  at("n2").pull("n0", all);
  cluster.send("n1", "n2", { type: "transfer_data", number: 7, runs: [] });
  await cluster.pass(1000);
  cluster.heal();
  await cluster.pass(1000);
  assert.deepEqual(received, [{ count: 101, isBulk: true }]);
});

Deno.test("anti-entropy: the late reply to an abandoned transfer is still used", async () => {
  const { cluster, at, received, all } = await replicas(101, 5000);
  at("n2").pull("n0", all);
  await cluster.pass(11_000);
  assert.deepEqual(received, [{ count: 101, isBulk: true }]);
});

Deno.test("anti-entropy: only a higher number or a new incarnation gets the values again", async () => {
  const { cluster } = await replicas(1, 10);
  async function isServed(
    incarnation: string,
    number: number,
  ): Promise<boolean> {
    const request = { type: "transfer", incarnation, number, have: {} };
    cluster.send("n2", "n0", request);
    await cluster.pass(50);
    return (cluster.sent.at(-1)?.body.runs as unknown[]).length > 0;
  }
  assert.equal(await isServed("first", 1), true);
  assert.equal(await isServed("first", 0), false);
  assert.equal(await isServed("first", 1), false);
  assert.equal(await isServed("first", 2), true);
  assert.equal(await isServed("second", 0), true);
});

Deno.test("anti-entropy: a peer that always seems to lack values gets only 25 per second", async () => {
  const { cluster, at, received } = await replicas(100, 10);
  const sentIn = async (seconds: number): Promise<number> => {
    for (let i = 0; i < 10 * seconds; i++) {
      at("n0").push("n2", {});
      await cluster.pass(100);
    }
    return received.splice(0).reduce((sum, { count }) => sum + count, 0);
  };
  assert.equal(await sentIn(0.5), 500, "The first copy and a burst are free.");
  const later = await sentIn(20);
  assert.ok(later >= 490 && later <= 510, `${later} values`);
});

Deno.test("anti-entropy: values that are repaired for the first time are not limited", async () => {
  const { cluster, at, received } = await replicas(2000, 10);
  for (let end = 100; end <= 2000; end += 100) {
    const had = end > 100 ? { origin: [0, end - 100] } : undefined;
    at("n0").push("n2", had ?? {}, { origin: [0, end] });
    await cluster.pass(100);
  }
  assert.deepEqual(received, Array(20).fill({ count: 100, isBulk: false }));
});
