import assert from "node:assert/strict";
import counter from "../counter.ts";
import { Cluster } from "./support/cluster.ts";

Deno.test("counter: sums are sent again to a peer that reports old ones", async () => {
  const cluster = new Cluster(counter, { nodes: 2, latency: 10 });
  await cluster.ready();
  for (let sum = 1; sum <= 5; sum++) {
    cluster.partition(["n0"], ["n1"]);
    cluster.submit("n0", { type: "add", delta: 1 });
    await cluster.pass(700); // The update to the peer is lost.
    cluster.heal();
    cluster.send("n1", "n0", { type: "gossip", sums: {} });
    await cluster.pass(400);
    const { replies } = cluster.submit("n1", { type: "read" });
    await cluster.pass(1);
    assert.equal(replies[0]?.value, sum);
  }
});

for (const value of [null, [], [0, 0, ""], [0, 5, "other"], [-1, 0, ""]]) {
  Deno.test(`counter: an add reports another program's ${JSON.stringify(value)} instead of overwriting it`, async () => {
    const lab = new Cluster(counter, { nodes: 1, latency: 10 });
    await lab.ready();
    await lab.pass(100);
    await lab.submit("seq-kv", { type: "write", key: "n0", value }).first();
    const add = lab.submit("n0", { type: "add", delta: 1 });
    await assert.rejects(add.first(), ({ message }: Error) => {
      for (const fact of ["TypeError", "n0", "seq-kv"]) {
        assert.ok(message.includes(fact), fact);
      }
      return true;
    });
  });
}

Deno.test("counter: a delta that is not a safe integer is refused", async () => {
  const cluster = new Cluster(counter);
  for (const delta of [0.5, "1", null, undefined, 2n ** 53n]) {
    const reply = await cluster.submit("n0", { type: "add", delta }).first();
    assert.equal(reply?.code, 12, `${delta}`);
  }
});
