/**
 * Restarts of Raft servers after process crashes, snapshots and disk damage.
 */
import assert from "node:assert/strict";
import linKv from "../../../../beyond/lin_kv.ts";
import { type Body, type Disk, type Node, type Raft } from "@glomers/maelstrom";
import { TestCluster, type TestClusterOptions } from "@glomers/cluster/testing";
import { inFormat1 } from "../../../support/old_logs.ts";

type Damage = (log: Uint8Array) => Uint8Array;
type Server = Pick<Raft<unknown, unknown>, "isLeader" | "log">;

/** The deepest nesting that a client's value may have. */
const MAX_DEPTH = 500;
/** The distance from the end of a log to a byte inside its last record. */
const INSIDE_LAST_RECORD = 5;
const SECTOR = 512;

function flipBitOfLastRecord(log: Uint8Array): Uint8Array {
  log[log.length - INSIDE_LAST_RECORD] ^= 1;
  return log;
}

/** A cluster of `lin_kv.ts` whose logs can be damaged at a restart. */
class Servers {
  readonly cluster: TestCluster;
  readonly #rafts = new Map<string, Server>();
  readonly #damaged = new Map<string, Damage>();

  constructor(options: TestClusterOptions, args: readonly string[] = []) {
    const program = (node: Node) => {
      const disk = node.disk();
      assert.ok(disk);
      node.disk = () => this.#withDamage(disk, node);
      linKv(node, (raft) => {
        node.onInit(() => void this.#rafts.set(node.id, raft));
      });
    };
    this.cluster = new TestCluster(program, {
      nodes: 3,
      latency: 1,
      args: ["--data-dir", "data", ...args],
      ...options,
    });
  }

  #withDamage(disk: Disk, node: Node): Disk {
    const read = async (file: string) => {
      const bytes = await disk.read(file);
      const damage = this.#damaged.get(node.id);
      return bytes && damage && file === "log" ? damage(bytes) : bytes;
    };
    return { ...disk, read };
  }

  raft(id: string): Server {
    const raft = this.#rafts.get(id);
    assert.ok(raft);
    return raft;
  }

  /** Waits for a leader and returns all node IDs, with the leader first. */
  async elect(): Promise<string[]> {
    const { cluster } = this;
    const deadline = cluster.now() + 60_000;
    while (cluster.now() < deadline) {
      await cluster.pass(100);
      const leader = cluster.ids.find((id) => this.#rafts.get(id)?.isLeader);
      if (leader) return [leader, ...cluster.ids.filter((id) => id !== leader)];
    }
    assert.fail("no leader was elected");
  }

  kill(...ids: readonly string[]): void {
    this.cluster.kill(...ids);
    for (const id of ids) this.#rafts.delete(id);
  }

  /** Starts a node with a damaged log. */
  async startDamaged(
    id: string,
    damage: Damage = flipBitOfLastRecord,
  ): Promise<void> {
    this.#damaged.set(id, damage);
    await this.cluster.start(id).first();
    this.#damaged.delete(id);
  }

  /** Starts a node with its log converted to format 1 and then damaged. */
  async startFromFormat1(id: string, damage: Damage): Promise<void> {
    await this.startDamaged(id, (log) => {
      const records = new TextDecoder().decode(log).split("\n").slice(3, -1)
        .map((line) => JSON.parse(line.slice(line.indexOf("[")))[1]);
      return damage(inFormat1(id, records));
    });
  }

  ask(id: string, body: Body): Promise<Body | undefined> {
    return this.cluster.request(id, JSON.stringify(body)).first();
  }

  async write(id: string, value: unknown, key: unknown = "x"): Promise<void> {
    const reply = await this.ask(id, { type: "write", key, value });
    assert.equal(reply?.type, "write_ok");
  }

  async read(id: string, key: unknown = "x"): Promise<unknown> {
    return (await this.ask(id, { type: "read", key }))?.value;
  }
}

Deno.test("raft recovery: an entry read back after a process crash is synced before it is acknowledged", async () => {
  for (let seed = 0; seed < 3; seed++) {
    const disk = { diskLatency: 10 };
    const servers = new Servers({ seed: `cache/${seed}`, disk });
    const { cluster } = servers;
    const [leader, follower, absent] = await servers.elect();
    await servers.write(leader, "old");
    await cluster.pass(1000);
    servers.kill(absent);
    const [lastIndex] = servers.raft(follower).log.last;
    const write = { type: "write", key: "x", value: "new" };
    const answer = cluster.request(leader, JSON.stringify(write));
    while (servers.raft(follower).log.last[0] === lastIndex) {
      await cluster.pass(0.5);
    }
    cluster.crash(follower);
    cluster.start(follower);
    assert.equal((await answer.first())?.type, "write_ok");

    servers.kill(leader, follower);
    cluster.start(follower);
    cluster.start(absent);
    await servers.elect();
    assert.equal(await servers.read(follower), "new");
  }
});

for (
  const [name, wrap] of [
    ["arrays", (inner: unknown) => [inner]],
    ["objects", (inner: unknown) => ({ inner })],
  ] as const
) {
  Deno.test(`raft recovery: keys and values of 500 nested ${name} survive forwarding, installs and restarts`, async () => {
    let deep: unknown = 1;
    for (let level = 0; level < MAX_DEPTH; level++) deep = wrap(deep);
    const servers = new Servers({}, ["--snapshot-every", "5"]);
    const { cluster } = servers;
    const [leader, follower, lagging] = await servers.elect();
    const assertStored = async (id: string) =>
      assert.equal(
        JSON.stringify(await servers.read(id, deep)),
        JSON.stringify(deep),
      );
    servers.kill(lagging);
    await servers.write(follower, deep, deep);
    for (let i = 0; i < 20; i++) await servers.write(leader, i);
    // The session's result of a failed cas quotes the value.
    const cas = { type: "cas", key: deep, from: deep, to: deep };
    assert.equal((await servers.ask(follower, cas))?.type, "cas_ok");
    assert.equal((await servers.ask(follower, { ...cas, from: 0 }))?.code, 22);
    for (let i = 0; i < 5; i++) await servers.write(leader, i);
    await assertStored(follower);

    cluster.start(lagging);
    await cluster.pass(2000);
    assert.deepEqual(
      servers.raft(lagging).log.last,
      servers.raft(leader).log.last,
    );

    servers.kill(...cluster.ids);
    for (const id of cluster.ids) cluster.start(id);
    await servers.elect();
    for (const id of cluster.ids) await assertStored(id);
  });
}

Deno.test("raft recovery: a server whose log ends before its snapshot catches up", async () => {
  const snapshotEvery = 10;
  const servers = new Servers({ log: () => {} }, [
    "--snapshot-every",
    `${snapshotEvery}`,
  ]);
  const { cluster } = servers;
  const [damaged] = await servers.elect();
  const { log } = servers.raft(damaged);
  while (log.last[0] < snapshotEvery) await servers.write(damaged, "old");
  await cluster.pass(1000);
  assert.ok(log.after[0] < snapshotEvery, "the leader kept no entries");
  servers.kill(damaged);
  await servers.startDamaged(damaged);
  const [leader, ...followers] = await servers.elect();
  await cluster.pass(1000);
  servers.kill(...followers.filter((id) => id !== damaged));
  await servers.write(leader, "new");
  assert.equal(await servers.read(damaged), "new");
});

Deno.test("raft recovery: a damaged server's refusals do not delay the next election", async () => {
  for (let seed = 0; seed < 5; seed++) {
    const servers = new Servers({ log: () => {}, seed: `backoff/${seed}` });
    const { cluster } = servers;
    const [leader, damaged, absent] = await servers.elect();
    servers.kill(absent);
    await servers.write(leader, 1);
    servers.kill(damaged);
    await cluster.pass(3000);
    await servers.startDamaged(damaged);
    await cluster.pass(40_000);
    cluster.start(absent);
    const start = cluster.now();
    await servers.elect();
    const wait = cluster.now() - start;
    assert.ok(wait < 3000, `seed ${seed}: ${wait} ms`);
  }
});

for (const format of [1, 3]) {
  Deno.test(`raft recovery: a zeroed end of one log in format ${format} does not roll back the cluster`, async () => {
    const servers = new Servers({ log: () => {} });
    const { cluster } = servers;
    const [leader, follower, lagging] = await servers.elect();
    servers.kill(lagging);
    for (let i = 1; i <= 20; i++) await servers.write(leader, i);
    servers.kill(leader, follower);
    const zeroEnd = (log: Uint8Array) => log.fill(0, 2 * SECTOR);
    await (format === 1
      ? servers.startFromFormat1(follower, zeroEnd)
      : servers.startDamaged(follower, zeroEnd));
    cluster.start(lagging);
    await cluster.pass(20_000);
    assert.ok([follower, lagging].every((id) => !servers.raft(id).isLeader));
    cluster.start(leader);
    await servers.elect();
    assert.equal(await servers.read(follower), 20);
  });
}

for (const nodes of [1, 3]) {
  Deno.test(`raft recovery: a cluster of ${nodes} recovers if a power failure tore every log of format 1`, async () => {
    const servers = new Servers({ nodes, log: () => {} });
    const { cluster } = servers;
    await servers.write((await servers.elect())[0], "kept");
    servers.kill(...cluster.ids);
    const tear = (log: Uint8Array) => new Uint8Array([...log, 0, 0, 0]);
    for (const id of cluster.ids) {
      await servers.startFromFormat1(id, tear);
      assert.equal(servers.raft(id).log.wasDamaged, true);
    }
    assert.equal(await servers.read((await servers.elect())[0]), "kept");

    await cluster.pass(1000);
    servers.kill(...cluster.ids);
    for (const id of cluster.ids) {
      await cluster.start(id).first();
      assert.equal(servers.raft(id).log.wasDamaged, false);
    }
  });
}
