/** Tests that broadcast.ts stores and sends a value no more often than needed. */
import assert from "node:assert/strict";
import broadcast from "../broadcast.ts";
import { Cluster } from "./support/cluster.ts";

/** Counts the copies of values that were sent to a node or a service. */
const copiesTo = ({ sent }: Cluster, id: string): number =>
  sent.filter(({ dest }) => dest === id)
    .reduce((sum, { line }) => sum + line.split('"value-').length - 1, 0);

const send = (cluster: Cluster, id: string, index: number) =>
  cluster.submit(id, { type: "broadcast", message: `value-${index}` });

async function countAt(cluster: Cluster, id: string): Promise<number> {
  const { messages } = await cluster.request(id, { type: "read" });
  return (messages as unknown[]).length;
}

for (const args of [[], ["--no-durable"]]) {
  Deno.test(`broadcast: equal values are sent once, with ${args[0] ?? "no flags"}`, async () => {
    const cluster = await Cluster.start(broadcast, ...args);
    for (let round = 0; round < 2; round++) {
      const answers = Array.from(
        { length: 100 },
        (_, i) => send(cluster, "n1", i % 5),
      );
      await cluster.pass(3000);
      assert.ok(
        answers.every(({ replies }) => replies[0].type === "broadcast_ok"),
      );
      await cluster.restart(["n1"]);
      await cluster.pass(3000);
    }
    cluster.sent.length = 0;
    await cluster.restart(["n2"]);
    await cluster.pass(3000);
    assert.equal(await countAt(cluster, "n2"), 5);
    assert.ok(copiesTo(cluster, "n2") < 30, `${copiesTo(cluster, "n2")}`);
  });
}

Deno.test("broadcast: a repeated value is not acknowledged before it is durable", async () => {
  const cluster = await Cluster.start(broadcast);
  await cluster.pass(1000);
  cluster.isLost = (_src, dest) => dest === "lin-kv";
  const answers = [send(cluster, "n1", 1), send(cluster, "n1", 1)];
  await cluster.pass(1000);
  assert.deepEqual(answers.flatMap(({ replies }) => replies), []);
});

Deno.test("broadcast: a node whose transfer has stalled is not sent its backlog by every peer", async () => {
  const backlog = 500;
  const cluster = new Cluster(broadcast, { nodes: 12, latency: 20 });
  await cluster.pass(2000);
  cluster.fault = { isolated: "n11" };
  for (let i = 0; i < backlog; i++) send(cluster, "n0", i);
  await cluster.pass(4000);
  cluster.fault = {};
  cluster.sent.length = 0;
  cluster.isLost = (src, _dest, { type }) =>
    src === "n11" && type === "transfer";
  await cluster.pass(10_000);
  assert.equal(await countAt(cluster, "n11"), backlog);
  const copies = copiesTo(cluster, "n11") / backlog;
  assert.ok(copies <= 3, `${copies} copies`);
});
