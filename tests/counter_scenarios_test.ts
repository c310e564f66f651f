import assert from "node:assert/strict";
import { type Body, ErrorCode } from "@glomers/maelstrom";
import counter from "../counter.ts";
import { Cluster } from "./support/cluster.ts";
import { Revealed } from "./support/revealed.ts";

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

/** Starts n0 with a dead peer, in whose name the test sends gossip. */
async function withScriptedPeer(): Promise<Cluster> {
  const args = ["--gossip-interval=10"];
  const cluster = new Cluster(counter, { nodes: 2, args });
  await cluster.pass(1);
  cluster.kill("n1");
  return cluster;
}

/** Sends gossip from n1, and counts the messages that n0 sends soon after. */
async function responsesTo(cluster: Cluster, sums: object): Promise<number> {
  cluster.send("n1", "n0", { type: "gossip", sums });
  cluster.sent.length = 0;
  await cluster.pass(50);
  return cluster.sent.length;
}

Deno.test("counter: gossip is answered only if its sender lacks an update", async () => {
  const cluster = await withScriptedPeer();
  const sums = { n0: [2, 7, "n0.a"], n1: [1, 5, "n1.a"] };
  assert.equal(await responsesTo(cluster, sums), 0);
  assert.equal(await responsesTo(cluster, sums), 0);
  assert.equal(await responsesTo(cluster, { ...sums, n0: [1, 3, "n0.a"] }), 1);
  assert.equal(await responsesTo(cluster, { n1: sums.n1 }), 1);
  assert.equal((await cluster.request("n0", { type: "read" })).value, 12);
});

Deno.test("counter: gossip with an invalid version is refused", async () => {
  const cluster = await withScriptedPeer();
  for (const version of [0, 1.5, "1"]) {
    const gossip = { type: "gossip", sums: { n1: [version, 5, "n1.a"] } };
    const reply = await cluster.submit("n0", gossip, "n1").first();
    assert.equal(reply?.code, 12);
    assert.match(`${reply?.text}`, /positive/);
  }
});

Deno.test("counter: a peer's sum is read from seq-kv only after it has missed several heartbeats", async () => {
  const cluster = await withScriptedPeer();
  const hasRead = (): boolean =>
    cluster.sent.some(({ body }) => body.key === "n1");
  await cluster.pass(10_000);
  await responsesTo(cluster, {});
  await cluster.pass(6000);
  assert.ok(!hasRead());
  await cluster.pass(10_000);
  assert.ok(hasRead());
});

Deno.test("counter: an idle single node sends no messages", async () => {
  const cluster = new Cluster(counter);
  await cluster.request("n0", { type: "add", delta: 1 });
  cluster.sent.length = 0;
  await cluster.pass(10_000);
  assert.deepEqual(cluster.sent, []);
});

/** Sends an add whose first compare-and-set fails, and returns the reply. */
async function addWithError(
  cluster: Cluster,
  code: number,
): Promise<Body | undefined> {
  cluster.isLost = (src, dest, { type, msg_id }) => {
    if (type !== "cas") return false;
    cluster.isLost = undefined;
    cluster.send(dest, src, { type: "error", code, in_reply_to: msg_id });
    return true;
  };
  return await cluster.submit("n0", { type: "add", delta: 1 }).first();
}

Deno.test("counter: a rejected write is repeated only if the store reports a conflict", async () => {
  const cluster = new Cluster(counter, { log: () => {} });
  await cluster.request("n0", { type: "add", delta: 1 });
  const conflict = await addWithError(cluster, ErrorCode.preconditionFailed);
  assert.equal(conflict?.type, "add_ok");
  const refusal = await addWithError(cluster, ErrorCode.notSupported);
  assert.equal(refusal?.type, "error");
  assert.equal((await cluster.request("n0", { type: "read" })).value, 2);
});

Deno.test("counter: a node reveals the sum that it has stored", async () => {
  const revealed = new Revealed();
  const cluster = new Cluster((node) => counter(revealed.watch(node)));
  await cluster.request("n0", { type: "add", delta: 5 });
  const write = cluster.sent.find(({ body }) => body.type === "cas");
  assert.deepEqual(revealed.get("sums"), new Map([["n0", write?.body.to]]));
});

Deno.test("counter: --help states the unit of each interval", () => {
  const help = (): Cluster => new Cluster(counter, { args: ["--help"] });
  assert.throws(help, /--commit-interval.*\n.*\bms\b/);
  assert.throws(help, /--gossip-interval.*\n.*\bms\b/);
});

Deno.test("counter: a node without seq-kv retries one request, and reads a silent peer's sum afterward", async () => {
  const cluster = new Cluster(counter, { nodes: 2, latency: 1 });
  await cluster.pass(100);
  cluster.isLost = (src, dest) => src === "n1" || dest === "n1";
  await cluster.request("n0", { type: "add", delta: 5 });
  await cluster.pass(30_000);
  cluster.sent.length = 0;
  await cluster.pass(5000);
  const writes = cluster.sent.filter(({ src, dest }) =>
    src === "n1" && dest === "seq-kv"
  );
  assert.equal(new Set(writes.map(({ body }) => body.value)).size, 1);

  cluster.isLost = undefined;
  cluster.partition(["n0"], ["n1"]);
  await cluster.pass(2000);
  await cluster.request("n0", { type: "add", delta: 2 });
  await cluster.pass(3000);
  assert.equal((await cluster.request("n1", { type: "read" })).value, 7);
});
