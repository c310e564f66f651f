import assert from "node:assert/strict";
import linKv from "../../../../beyond/lin_kv.ts";
import { type Body, type Raft } from "@glomers/maelstrom";
import {
  type Answer,
  TestCluster,
  type TestClusterOptions,
} from "@glomers/cluster/testing";

type Store = Pick<Raft<unknown, unknown>, "isLeader" | "log" | "members">;

/**
 * A cluster of `lin_kv.ts` nodes that exposes each node's current Raft
 * instance.
 */
class Stores {
  readonly rafts = new Map<string, Store>();
  readonly cluster: TestCluster;
  /** The first leader that was elected. */
  leader = "";

  constructor(options: TestClusterOptions) {
    this.cluster = new TestCluster((node) =>
      linKv(
        node,
        (raft) => node.onInit(() => void this.rafts.set(node.id, raft)),
      ), {
      latency: 5,
      args: ["--data-dir", "data"],
      log: () => {},
      ...options,
    });
  }

  static async withLeader(options: TestClusterOptions): Promise<Stores> {
    const stores = new Stores(options);
    while (stores.leader === "") {
      await stores.cluster.pass(1000);
      stores.leader = stores.#leading() ?? "";
    }
    return stores;
  }

  #leading(): string | undefined {
    return this.rafts.entries().find(([, { isLeader }]) => isLeader)?.[0];
  }

  /** The followers of the first leader. */
  get others(): string[] {
    return this.cluster.ids.filter((id) => id !== this.leader);
  }

  raft(id: string): Store {
    const raft = this.rafts.get(id);
    assert.ok(raft);
    return raft;
  }

  request(id: string, type: string, body: object): Answer {
    return this.cluster.request(id, JSON.stringify({ type, ...body }));
  }

  write(id: string, value: unknown): Promise<Body | undefined> {
    return this.request(id, "write", { key: 1, value }).first();
  }

  /**
   * Sends writes to every node until one succeeds. Returns the elapsed time in
   * ms.
   */
  async firstWrite(): Promise<number> {
    const { cluster } = this;
    const start = cluster.now();
    const answers: Answer[] = [];
    const isServed = () =>
      answers.some(({ replies }) =>
        replies.some(({ type }) => type === "write_ok")
      );
    while (!isServed() && cluster.now() - start < 60_000) {
      for (const id of cluster.ids) {
        answers.push(this.request(id, "write", { key: 1, value: 1 }));
      }
      await cluster.pass(100);
    }
    return cluster.now() - start;
  }
}

Deno.test("raft: a reply to an earlier incarnation's heartbeat does not confirm a read in the current term", async () => {
  const cluster = new TestCluster((node) => linKv(node), {
    nodes: 3,
    latency: 10,
    seed: "golden",
    args: ["--data-dir", "data"],
  });
  // Only n1 can be elected, because all other vote requests are dropped.
  cluster.isLost = (src, _, { type }) => type === "vote" && src !== "n1";
  await cluster.pass(1500);
  cluster.kill("n1");
  cluster.start("n1");
  await cluster.pass(5000);
  // n0 receives a delayed message that n1's first incarnation sent in term 1.
  const late = { term: 1, round: 50, prev: [0, 0], entries: [], commit: 0 };
  cluster.send("n1", "n0", JSON.stringify({ type: "append", ...late }));
  await cluster.pass(50);
  cluster.partition(["n1"], ["n0", "n2"]);
  const read = JSON.stringify({ type: "read", key: "x" });
  const answer = cluster.request("n1", read);
  await cluster.pass(500);
  assert.deepEqual(answer.replies, []);
});

Deno.test("raft: a leader that is deposed during a membership change abandons the change", async () => {
  for (let seed = 1; seed <= 5; seed++) {
    const stores = await Stores.withLeader({
      nodes: 3,
      seed: `change/${seed}`,
    });
    const { cluster, leader: old, others: [one, two] } = stores;
    await stores.write(old, "before");
    const change = stores.request(old, "remove_member", { node_id: two });
    await cluster.pass(6); // The replies to a heartbeat round are in flight.
    cluster.pause(old);
    await cluster.pass(4000);
    const next = [one, two].find((id) => stores.raft(id).isLeader);
    assert.ok(next);
    cluster.resume(old);
    assert.equal((await change.first())?.type, "error");
    assert.equal((await stores.write(next, "after"))?.type, "write_ok");
    await cluster.pass(1000);
    cluster.kill(next);
    await cluster.pass(4000);
    const read = await stores.request(old, "read", { key: 1 }).first();
    assert.equal(read?.value, "after", `seed ${seed}`);
  }
});

Deno.test("raft: a server whose removal is uncommitted can lead if no other server can", async () => {
  const disk = { diskLatency: 10 };
  const stores = await Stores.withLeader({ nodes: 2, latency: 1, disk });
  const { cluster, leader, others: [other] } = stores;
  stores.request(leader, "remove_member", { node_id: other });
  while (stores.raft(other).members.length === 2) await cluster.pass(0.2);
  cluster.kill(leader); // The change has not reached the leader's disk.
  cluster.start(leader);
  assert.ok(await stores.firstWrite() < 10_000);
});

Deno.test("raft: a server that lost its log catches up and counts toward the quorum", async () => {
  const stores = await Stores.withLeader({ nodes: 3, args: [] });
  const { cluster, leader, others: [one, two] } = stores;
  for (let i = 0; i < 5; i++) await stores.write(leader, i);
  cluster.kill(one);
  cluster.start(one);
  await cluster.pass(1000);
  assert.deepEqual(stores.raft(one).log.last, stores.raft(leader).log.last);
  cluster.kill(two);
  assert.equal((await stores.write(leader, "more"))?.type, "write_ok");
});

Deno.test("raft: a server that lost its last record catches up and counts toward the quorum", async () => {
  let tried = 0;
  for (let seed = 1; seed <= 30; seed++) {
    const disk = { pCorrupt: 1, diskLatency: 1 };
    const stores = await Stores.withLeader({
      nodes: 3,
      seed: `rot/${seed}`,
      disk,
    });
    const { cluster, leader, others: [one, two] } = stores;
    for (let i = 0; i < 5; i++) await stores.write(leader, i);
    await cluster.pass(1000);
    cluster.kill(one);
    cluster.start(one);
    const refusal = await cluster.pass(1000).catch(String);
    // The node refuses to start if another file or an earlier record is
    // damaged.
    if (refusal?.includes("--data-dir")) continue;
    assert.equal(refusal, undefined);
    tried++;
    assert.deepEqual(stores.raft(one).log.last, stores.raft(leader).log.last);
    cluster.pause(two);
    assert.equal((await stores.write(leader, "more"))?.type, "write_ok");
  }
  assert.ok(tried > 0);
});

Deno.test("raft: writes resume quickly after a minute without a majority", async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const stores = await Stores.withLeader({ nodes: 3, seed: `apart/${seed}` });
    const { cluster } = stores;
    cluster.partition(...cluster.ids.map((id) => [id]));
    await cluster.pass(60_000);
    cluster.heal();
    const wait = await stores.firstWrite();
    assert.ok(wait < 3000, `seed ${seed}: ${wait} ms`);
  }
});

for (
  const [name, isCut] of [
    ["", () => true],
    [", in one direction", (toLeader: boolean) => toLeader],
    [", in the other direction", (toLeader: boolean) => !toLeader],
  ] as const
) {
  Deno.test(`raft: a follower serves clients when only its link to the leader is down${name}`, async () => {
    const stores = await Stores.withLeader({ nodes: 3 });
    const { cluster, leader, others: [one] } = stores;
    await stores.write(one, 0);
    cluster.isLost = (src, dest) =>
      [src, dest].includes(one) && [src, dest].includes(leader) &&
      isCut(dest === leader);
    for (let i = 1; i <= 30; i++) {
      const start = cluster.now();
      assert.equal((await stores.write(one, i))?.type, "write_ok");
      const wait = cluster.now() - start;
      assert.ok(wait < 1000, `write ${i} took ${wait} ms`);
      await cluster.pass(500);
    }
  });
}

Deno.test("raft: a delayed duplicate of a removal does not remove a member that was added again", async () => {
  const stores = await Stores.withLeader({ nodes: 3 });
  const { cluster, others: [one, two] } = stores;
  const change = (type: string) =>
    stores.request(one, type, { node_id: two }).first();
  assert.equal((await change("remove_member"))?.type, "remove_member_ok");
  const sent = cluster.journal.events.find(({ type, packet }) =>
    type === "send" && packet.copyBody().type === "change"
  )?.packet;
  assert.ok(sent);
  assert.equal((await change("add_member"))?.type, "add_member_ok");
  cluster.send(sent.src, sent.dest, JSON.stringify(sent.copyBody()));
  await cluster.pass(1000);
  assert.equal((await stores.write(two, 1))?.type, "write_ok");
});

Deno.test("raft: overlapping membership changes all get a reply", async () => {
  for (let ms = 0; ms < 40; ms += 2) {
    const stores = await Stores.withLeader({
      nodes: 5,
      latency: 10,
      seed: `${ms}`,
    });
    const { cluster, leader, others: [one] } = stores;
    const first = stores.request(leader, "remove_member", { node_id: leader });
    await cluster.pass(ms);
    const second = stores.request(leader, "remove_member", { node_id: one });
    for (const answer of [first, second]) {
      assert.ok(await answer.first(), `${ms} ms apart`);
    }
  }
});
