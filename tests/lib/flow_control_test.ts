/** Tests how the client of a store paces and repeats requests with `retry`. */
import assert from "node:assert/strict";
import { type KV, type Node } from "@glomers/maelstrom";
import { Cluster } from "../support/cluster.ts";

const retry = { retry: true };

/** Starts nodes that do nothing, and returns their clients of lin-kv. */
async function connect(
  { nodes = 1, latency = 5, throughput = Infinity, reorders = false } = {},
): Promise<{ cluster: Cluster; stores: KV[] }> {
  const stores: KV[] = [];
  const program = (node: Node) => void stores.push(node.linKv);
  const cluster = new Cluster(program, { nodes, latency, reorders });
  await cluster.ready();
  cluster.throughput = throughput;
  return { cluster, stores };
}

const readMany = (store: KV, count: number): Promise<unknown> =>
  Promise.all(
    Array.from({ length: count }, (_, i) => store.readOr(`${i}`, 0, retry)),
  );

/** Returns the time until the work is done, in ms. */
async function timeOf(
  cluster: Cluster,
  work: Promise<unknown>,
): Promise<number> {
  const start = cluster.now();
  let end: number | undefined;
  work.then(() => end = cluster.now());
  while (end === undefined && cluster.now() < start + 300_000) {
    await cluster.pass(100);
  }
  return (end ?? Infinity) - start;
}

const requests = ({ sent }: Cluster, type?: string): number =>
  sent.filter(({ dest, body }) =>
    dest === "lin-kv" && (type === undefined || body.type === type)
  ).length;

for (const [throughput, latency] of [[100, 5], [2000, 5], [10_000, 100]]) {
  Deno.test(`flow control: a reader keeps a store of ${throughput} requests per second busy, without delaying others`, async () => {
    const { cluster, stores } = await connect({
      nodes: 2,
      latency,
      throughput,
    });
    const count = Math.max(1000, throughput / 2);
    const reading = timeOf(cluster, readMany(stores[0], count));
    const ideal = 1000 * count / throughput;
    let wait = Infinity;
    cluster.after(ideal / 2, async () => {
      const start = cluster.now();
      await stores[1].write("mine", 1, retry);
      wait = cluster.now() - start;
    });
    const time = await reading;
    assert.ok(time < ideal + 8 * 2 * latency + 100, `${time} ms`);
    assert.ok(wait < 1000, `The other node waited for ${wait} ms.`);
    assert.ok(requests(cluster) < 1.05 * count, `${requests(cluster)}`);
  });
}

Deno.test("flow control: many nodes that start together do not keep a slow store buried", async () => {
  const { cluster, stores } = await connect({ nodes: 40, throughput: 100 });
  const work = Promise.all(stores.map((store) => readMany(store, 40)));
  const time = await timeOf(cluster, work);
  assert.ok(time < 2 * 16_000, `${time} ms`);
});

Deno.test("flow control: earlier replies justify a burst only as far as they measured the store", async () => {
  /** Returns the number of requests that a burst sends at once. */
  async function burstAfter(
    count: number,
    throughput: number,
  ): Promise<number> {
    const { cluster, stores } = await connect({ throughput });
    await timeOf(cluster, readMany(stores[0], count));
    cluster.sent.length = 0;
    readMany(stores[0], 1000);
    await cluster.pass(1);
    return requests(cluster);
  }
  assert.ok(await burstAfter(20, 100) < 100);
  assert.equal(await burstAfter(20, 2000), 288);
  assert.equal(await burstAfter(1000, Infinity), 288);
});

Deno.test("flow control: a slow network whose latency varies is not mistaken for a queue", async () => {
  const { cluster, stores } = await connect({ latency: 500, reorders: true });
  const time = await timeOf(cluster, readMany(stores[0], 1000));
  assert.ok(time < 20_000, `${time} ms`);
});

Deno.test("flow control: a reply counts even after its attempt has timed out", async () => {
  const { cluster, stores } = await connect({ latency: 8000 });
  assert.equal(await timeOf(cluster, readMany(stores[0], 1)), 16_000);
});

Deno.test("flow control: every lost request is resent, and an outage costs only probes", async () => {
  const { cluster, stores } = await connect();
  cluster.isLost = () => true;
  const reading = readMany(stores[0], 100);
  await cluster.pass(20_000);
  assert.ok(requests(cluster) < 70, `${requests(cluster)} requests`);
  cluster.isLost = undefined;
  assert.ok(await timeOf(cluster, reading) < 2500);
});

Deno.test("flow control: on a lossy link, a request does not wait for the ones before it", async () => {
  const { cluster, stores: [store] } = await connect();
  cluster.isLost = () => requests(cluster) === 1;
  await timeOf(cluster, readMany(store, 1));
  // The oldest requests are never answered, and the next one is lost once.
  cluster.sent.length = 0;
  cluster.isLost = (_src, _dest, { key }) =>
    key === "stuck" || requests(cluster, "write") === 1 && key === "next";
  for (let i = 0; i < 8; i++) store.readOr("stuck", 0, retry);
  assert.ok(await timeOf(cluster, store.write("next", 1, retry)) < 150);
});

Deno.test("flow control: a large request is repeated if it was lost, but not if it is queued", async () => {
  const large = "x".repeat(20_000);
  const queued = await connect({ throughput: 0.5 });
  await timeOf(queued.cluster, queued.stores[0].write("a", large, retry));
  assert.equal(requests(queued.cluster, "write"), 1);

  const { cluster, stores } = await connect();
  cluster.isLost = () => requests(cluster) === 1;
  assert.ok(await timeOf(cluster, stores[0].write("a", large, retry)) < 500);
});

Deno.test("flow control: an aborted request gives up its place, whether it was sent or not", async () => {
  const { cluster, stores: [store] } = await connect();
  cluster.isLost = () => true;
  const controller = new AbortController();
  const options = { ...retry, signal: controller.signal };
  const results = Promise.allSettled(
    Array.from({ length: 100 }, () => store.read("a", undefined, options)),
  );
  await cluster.pass(15_000);
  controller.abort("stop");
  cluster.isLost = undefined;
  cluster.sent.length = 0;
  for (const result of await results) {
    assert.deepEqual(result, { status: "rejected", reason: "stop" });
  }
  assert.equal(await timeOf(cluster, readMany(store, 16)), 10);
  await cluster.pass(5000);
  assert.equal(requests(cluster), 16);
});
