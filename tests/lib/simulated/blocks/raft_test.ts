import assert from "node:assert/strict";
import linKv from "../../../../beyond/lin_kv.ts";
import { type Body, type Raft } from "@glomers/maelstrom";
import {
  type Answer,
  TestCluster,
  type TestClusterOptions,
} from "@glomers/cluster/testing";

type Store = Pick<Raft<unknown, unknown>, "isLeader" | "log">;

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
}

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
