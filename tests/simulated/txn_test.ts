import assert from "node:assert/strict";
import { type RegisterOp } from "@glomers/maelstrom";
import txn from "../../txn.ts";
import { faultCycles, type Victim } from "@glomers/cluster/internals";
import { parseRun } from "@glomers/cluster/options";
import { Random } from "@glomers/cluster";
import { simulate } from "@glomers/cluster/run";
import {
  type Answer,
  TestCluster,
  type TestClusterOptions,
} from "@glomers/cluster/testing";
import { tries } from "@glomers/test-support";

/** Parses reads and writes such as `r x` and `w x 1`. */
function operations(text: string): RegisterOp[] {
  return text.split(", ").map((one) => {
    const [f, key, value] = one.split(" ");
    return f === "r" ? ["r", key, null] : ["w", key, Number(value)];
  });
}

/** Returns the values that a completed transaction read, in order. */
function reads({ replies }: Answer): unknown[] {
  assert.equal(replies.length, 1);
  const [reply] = replies;
  assert.equal(reply.type, "txn_ok");
  assert(Array.isArray(reply.txn));
  return reply.txn.filter(([f]) => f === "r").map(([, , value]) => value);
}

class Database extends TestCluster {
  run(id: string, text: string): Answer {
    return this.request(id, { type: "txn", txn: operations(text) });
  }

  async assertReads(id: string, text: string, ...expected: unknown[]) {
    const answer = this.run(id, text);
    await this.pass(1);
    assert.deepEqual(reads(answer), expected);
  }
}

/** The time in which a batch is delivered when there is no latency, in ms. */
const BATCH = 60;
const BOOT = 500;

async function database(
  size: number,
  options?: TestClusterOptions,
): Promise<Database> {
  const cluster = new Database(txn, { nodes: size, ...options });
  await cluster.pass(BOOT);
  return cluster;
}

Deno.test("txn: a replicated write arrives together with its causal dependencies", async () => {
  const cluster = await database(3);
  cluster.partition(["n0", "n1"], ["n2"]);
  cluster.run("n0", "w x 1, w y 1");
  await cluster.pass(BATCH);
  await cluster.assertReads("n1", "r x, w z 1", 1);
  // n2 can reach n1 but not n0.
  cluster.partition(["n0"], ["n1", "n2"]);
  await cluster.pass(2000);
  await cluster.assertReads("n2", "r z, r x, r y", 1, 1, 1);
});

Deno.test("txn: no read sees part of a transaction", async () => {
  // Each transaction writes one number to two keys. Batches are dropped,
  // duplicated and reordered.
  const cluster = await database(4, {
    latency: 30,
    latencyDist: "exponential",
    pLoss: 0.2,
    pDuplicate: 0.2,
  });
  const answers: Answer[] = [];
  for (let i = 1; i <= 500; i++) {
    cluster.run(cluster.random.pick(cluster.ids), `w x ${i}, w y ${i}`);
    answers.push(cluster.run(cluster.random.pick(cluster.ids), "r x, r y"));
    await cluster.pass(10);
  }
  const seen = answers.map(reads);
  for (const [x, y] of seen) assert.equal(x, y);
  assert(new Set(seen.map(([x]) => x)).size > 50);
});

Deno.test("txn: a request that arrives before init_ok sees the restored state", async () => {
  const cluster = await database(3, { latency: 20 });
  for (let i = 1; i <= 20; i++) cluster.run("n0", `w x ${i}`);
  await cluster.pass(1000);
  cluster.kill("n1");
  await cluster.pass(1000);
  const init = cluster.start("n1");
  const early = cluster.run("n1", "r x, w x 200");
  await cluster.pass(10);
  assert.deepEqual([init.replies, early.replies], [[], []]);
  await cluster.pass(1000);
  assert.deepEqual(reads(early), [20]);
  for (const id of cluster.ids) await cluster.assertReads(id, "r x", 200);
});

Deno.test("txn: two nodes that restart together do not recover only from each other", async () => {
  for (let seed = 0; seed < tries(20); seed++) {
    const cluster = await database(3, { seed: `${seed}`, latency: 20 });
    cluster.run("n0", "w x 1");
    await cluster.pass(1000);
    for (const id of ["n1", "n2"]) cluster.kill(id);
    for (const id of ["n1", "n2"]) cluster.start(id);
    const early = cluster.run("n1", "r x");
    await cluster.pass(1000);
    assert.deepEqual(reads(early), [1], `seed ${seed}`);
    // Repeat the restart while the only node with the data is unreachable.
    for (const id of ["n1", "n2"]) cluster.kill(id);
    cluster.partition(["n0"], ["n1", "n2"]);
    for (const id of ["n1", "n2"]) cluster.start(id);
    await cluster.pass(500);
    cluster.heal();
    await cluster.pass(2000);
    await cluster.assertReads("n2", "r x", 1);
  }
});

Deno.test("txn: a restarted node recovers a write that only one peer received", async () => {
  const cluster = await database(5);
  cluster.partition(["n0", "n1"], ["n2", "n3", "n4"]);
  cluster.run("n0", "w x 1");
  await cluster.pass(BATCH);
  cluster.kill("n0");
  cluster.partition(["n0", "n1", "n2", "n3", "n4"]);
  cluster.start("n0");
  await cluster.pass(5);
  await cluster.assertReads("n0", "r x", 1);
});

Deno.test("txn: a restarted node waits for its slowest peer, which may have the newest data", async () => {
  const cluster = await database(3);
  cluster.run("n0", "w x 1");
  await cluster.pass(1000);
  cluster.partition(["n0", "n2"], ["n1"]);
  cluster.run("n0", "w x 2");
  await cluster.pass(BATCH);
  cluster.kill("n0");
  cluster.partition(["n0", "n1"], ["n2"]);
  cluster.start("n0");
  const early = cluster.run("n0", "r x");
  await cluster.pass(250);
  cluster.heal();
  await cluster.pass(500);
  assert.deepEqual(reads(early), [2]);
});

Deno.test("txn: writes from before a kill do not override later writes", async () => {
  const cluster = await database(3);
  cluster.run("n0", "w x 0, w y 0");
  await cluster.pass(2000);
  cluster.partition(["n0", "n2"], ["n1"]);
  for (let i = 1; i <= 5; i++) cluster.run("n0", `w x ${i}, w y ${i}`);
  await cluster.pass(BATCH);
  // Only n2 has these writes, and it is unreachable.
  cluster.kill("n0");
  cluster.partition(["n0", "n1"], ["n2"]);
  cluster.start("n0");
  await cluster.pass(4000);
  await cluster.assertReads("n0", "r x, w x 6, w z 6", 0);
  cluster.heal();
  await cluster.pass(2000);
  for (const id of cluster.ids) {
    await cluster.assertReads(id, "r x, r y, r z", 6, 5, 6);
  }
});

Deno.test("txn: a late message from a previous incarnation does not undo a write", async () => {
  for (let seed = 0; seed < tries(20); seed++) {
    const cluster = await database(2, {
      seed: `${seed}`,
      latency: 200,
      latencyDist: "exponential",
    });
    await cluster.pass(3000);
    for (let i = 1; i <= 100; i++) {
      cluster.run("n0", `w x ${i}`);
      await cluster.pass(10);
    }
    cluster.kill("n0");
    const init = cluster.start("n0");
    while (init.replies.length === 0) await cluster.pass(1);
    cluster.run("n0", "w x 101");
    await cluster.pass(5000);
    for (const id of cluster.ids) await cluster.assertReads(id, "r x", 101);
  }
});

Deno.test("txn: after all nodes are killed, the cluster restarts empty and promptly", async () => {
  const cluster = await database(3);
  cluster.run("n0", "w x 1");
  await cluster.pass(1000);
  for (const id of cluster.ids) cluster.kill(id);
  const inits = cluster.ids.map((id) => cluster.start(id));
  await cluster.pass(200);
  for (const { replies } of inits) assert.equal(replies[0]?.type, "init_ok");
  await cluster.assertReads("n1", "r x, w x 2", null);
  await cluster.pass(BATCH);
  await cluster.assertReads("n0", "r x", 2);
});

Deno.test("txn: nodes that start one after another do not wait for long", async () => {
  const cluster = await database(3);
  for (const id of cluster.ids) cluster.kill(id);
  const inits: Answer[] = [];
  for (const id of cluster.ids) {
    inits.push(cluster.start(id));
    await cluster.pass(30);
  }
  await cluster.pass(200);
  for (const { replies } of inits) assert.equal(replies[0]?.type, "init_ok");
});

Deno.test("txn: a restarted node serves requests even if no peer is reachable", async () => {
  const cluster = await database(2);
  cluster.kill("n1");
  cluster.kill("n0");
  const { replies } = cluster.start("n0");
  await cluster.pass(5000);
  assert.equal(replies[0].type, "init_ok");
  await cluster.assertReads("n0", "w x 1, r x", 1);
});

Deno.test("txn: the backlog for a dead peer grows with keys, not writes", async () => {
  const cluster = await database(2);
  cluster.kill("n1");
  for (let i = 1; i <= 2000; i++) cluster.run("n0", `w k${i % 10} ${i}`);
  await cluster.pass(1000);
  const before = cluster.journal.events.length;
  cluster.start("n1");
  await cluster.pass(1000);
  const longest = Math.max(
    ...cluster.journal.events.slice(before).map(({ packet }) =>
      packet.line.length
    ),
  );
  assert(longest < 1000, `a message of ${longest} characters`);
  await cluster.assertReads("n1", "r k1, r k0", 1991, 2000);
});

Deno.test("txn: a write is sent once and not returned, and idle nodes send little", async () => {
  const cluster = await database(2);
  await cluster.pass(1000);
  const count = () =>
    cluster.journal.events.filter(({ type, packet }) =>
      type === "send" && packet.line.includes('"delta"')
    ).length;
  const idle = count();
  await cluster.pass(10_000);
  // Each node is probed twice a second.
  assert(count() - idle <= 60, `${count() - idle} messages in 10 s`);
  const before = cluster.journal.events.length;
  cluster.run("n0", "w x 123456");
  await cluster.pass(10_000);
  const copies = cluster.journal.events.slice(before).filter((
    { type, packet },
  ) =>
    type === "send" && packet.line.includes('"delta"') &&
    packet.line.includes("123456")
  );
  assert.deepEqual(copies.map(({ packet }) => packet.src), ["n0"]);
});

/** How long after the last fault nodes may still differ, in ms. */
const CONVERGENCE = 1500;

Deno.test("txn: nodes converge soon after the last fault of any kind", async () => {
  for (let seed = 0; seed < tries(30); seed++) {
    const random = new Random(`convergence ${seed}`);
    const size = 2 + random.integer(6);
    const cluster = await database(size, {
      seed: `${seed}`,
      latency: 20,
      latencyDist: "exponential",
    });
    const down = new Set<string>();
    const victim: Victim = {
      nodeIds: cluster.ids,
      partition: (...grudge) => cluster.network.partition(...grudge),
      disturb: (disturbance) => cluster.network.disturb(disturbance),
      kill: (ids) =>
        ids.forEach((id) => {
          down.add(id);
          cluster.kill(id);
        }),
      start: () => {
        for (const id of down) cluster.start(id);
        down.clear();
      },
      pause: (ids) => ids.forEach((id) => cluster.pause(id)),
      resume: () => cluster.ids.forEach((id) => cluster.resume(id)),
      ask() {},
      after() {},
    };
    const nobody = () => {};
    const cycles = faultCycles(
      ["partition", "kill", "pause"],
      victim,
      random,
    );
    for (let i = 0; i < 300; i++) {
      const key = `k${random.integer(20)}`;
      cluster.run(
        random.pick(cluster.ids),
        `w ${key} ${i}, w k${random.integer(20)} ${i}`,
      );
      if (random.chance(0.05)) random.pick(cycles).begin()?.apply(nobody);
      if (random.chance(0.05)) random.pick(cycles).end()?.apply(nobody);
      await cluster.pass(20 * random.float());
    }
    for (const cycle of cycles) cycle.end()?.apply(nobody);
    await cluster.pass(CONVERGENCE);
    const all = Array.from({ length: 20 }, (_, k) => `r k${k}`).join(", ");
    const answers = cluster.ids.map((id) => cluster.run(id, all));
    await cluster.pass(10);
    const states = answers.map(reads);
    for (const state of states) {
      assert.deepEqual(state, states[0], `seed ${seed}`);
    }
  }
});

Deno.test("txn: nodes converge even if half of all messages are lost", async () => {
  for (let seed = 0; seed < tries(100); seed++) {
    const cluster = await database(3, {
      seed: `${seed}`,
      latency: 20,
      pLoss: 0.5,
    });
    await cluster.pass(15_000); // Wait until every node has reached lin-tso.
    for (const id of cluster.ids) cluster.run(id, `w ${id} 1`);
    await cluster.pass(10_000);
    const answers = cluster.ids.map((id) =>
      cluster.run(id, "r n0, r n1, r n2")
    );
    await cluster.pass(10);
    for (const answer of answers) {
      assert.deepEqual(reads(answer), [1, 1, 1], `seed ${seed}`);
    }
  }
});

for (
  const [models, nemesis] of [
    ["causal-cerone,strong-session-read-committed", "partition,pause"],
    ["causal-cerone", "partition,pause,kill"],
  ]
) {
  Deno.test(`txn: ${models} under ${nemesis}, loss, duplication, reordering`, async () => {
    for (let seed = 0; seed < tries(5); seed++) {
      const result = await simulate(
        parseRun([
          "-w",
          "txn-rw-register",
          "--program",
          "-",
          "--node-count",
          "5",
          "--concurrency",
          "2n",
          "--rate",
          "300",
          "--time-limit",
          "5",
          "--nemesis",
          nemesis,
          "--nemesis-interval",
          "1",
          "--latency",
          "20",
          "--latency-dist",
          "exponential",
          "--p-loss",
          "0.05",
          "--p-duplicate",
          "0.05",
          "--consistency-models",
          models,
          "--seed",
          `${seed}`,
        ]),
        txn,
      );
      assert.equal(result.valid, true, result.explanation.join("\n"));
    }
  });
}

Deno.test("txn: updates from a restarted node are not confused with its earlier ones", async () => {
  for (const [since, expected] of [[1, null], [0, 1]]) {
    const cluster = await database(2);
    cluster.run("n0", "w y 1, w z 1");
    await cluster.pass(BATCH); // n1 has the first two changes of n0
    const writes = [['"x"', 1, [1, "n0.another"]]];
    const header = { from: "n0.another", to: "", serial: 1 };
    cluster.send("n0", "n1", {
      type: "delta",
      ...header,
      since,
      upTo: 2,
      writes,
    });
    await cluster.pass(1);
    await cluster.assertReads("n1", "r x", expected);
  }
});

for (
  const [name, flags] of [
    ["one node", "--node-count 1"],
    ["two nodes, partitions", "--node-count 2 --nemesis partition"],
    ["five nodes, partitions", "--node-count 5 --nemesis partition"],
  ]
) {
  Deno.test(`txn: total availability and read committed, ${name}`, async () => {
    const result = await simulate(
      parseRun(
        `-w txn-rw-register --program - --seed test ${flags} --concurrency 2n --rate 1000 --time-limit 6 --consistency-models read-committed --availability total --nemesis-interval 1.5`
          .split(" "),
      ),
      txn,
    );
    assert.equal(result.valid, true, result.explanation.join("\n"));
    const { msgsPerOp = 0 } = result.net.servers;
    if (flags.includes("2")) assert.ok(msgsPerOp <= 0.3, `${msgsPerOp}`);
  });
}

Deno.test("txn: an idle node sends no more in a large cluster than in a cluster of ten", async () => {
  async function sentByEach(nodes: number): Promise<number> {
    const sentIn = async (seconds: number) => {
      const flags = "-w txn-rw-register --program - --seed test --rate 0.1 " +
        `--node-count ${nodes} --time-limit ${seconds}`;
      const { net } = await simulate(parseRun(flags.split(" ")), txn);
      return net.servers.sendCount;
    };
    return (await sentIn(8) - await sentIn(2)) / nodes;
  }
  const [few, many] = [await sentByEach(10), await sentByEach(30)];
  assert.ok(few > 0 && many < 1.3 * few, `${few} and ${many}`);
});
