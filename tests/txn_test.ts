import assert from "node:assert/strict";
import { type Body } from "@glomers/maelstrom";
import txn from "../txn.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";
import {
  ALL_BUT_KILLS,
  ALL_FAULTS,
  clustersOf,
  underFaults,
} from "./support/faults.ts";

type Operation = [kind: "r" | "w", key: number, value: number | null];

const read = (key: number): Operation => ["r", key, null];
const write = (key: number, value: number): Operation => ["w", key, value];

/** Runs a transaction, and returns the values that it read. */
async function transact(
  cluster: Cluster,
  id: string,
  ...operations: Operation[]
): Promise<(number | null)[]> {
  const reply = await cluster.request(id, { type: "txn", txn: operations });
  return (reply.txn as Operation[])
    .filter(([kind]) => kind === "r")
    .map(([, , value]) => value);
}

// Guarantee: Availability
// Guarantee: Consistency
Deno.test("txn: under faults, replies are immediate and causal, and copies converge", async () => {
  for await (const cluster of clustersOf(txn, 4)) {
    // Each transaction reads ten keys of every node, and increases one of its own.
    const keys = [...Array(10 * cluster.ids.length).keys()];
    /** For each written value, the values that its transaction read. */
    const causes = new Map<number | null, (number | null)[]>();
    const latest: (number | null)[] = keys.map(() => null);
    await underFaults(cluster, ALL_BUT_KILLS, async (id, step) => {
      const start = cluster.now();
      const key = 10 * cluster.ids.indexOf(id) + step % 10;
      latest[key] = step;
      const seen = await transact(
        cluster,
        id,
        ...keys.map(read),
        write(key, step),
      );
      assert.equal(cluster.now(), start);
      causes.set(step, seen);
      for (const value of seen) {
        const lacksCause = causes.get(value)?.some((cause, i) =>
          (cause ?? -1) > (seen[i] ?? -1)
        );
        if (lacksCause) assert.fail(`${id} read ${value} without its causes.`);
      }
    });
    for (const id of cluster.ids) {
      assert.deepEqual(await transact(cluster, id, ...keys.map(read)), latest);
    }
  }
});

// Guarantee: Kills
Deno.test("txn: a killed node loses the writes that no peer has received", async () => {
  const cluster = await Cluster.start(txn);
  await transact(cluster, "n0", write(1, 1));
  await cluster.pass(200);
  await transact(cluster, "n0", write(2, 2));
  await cluster.restart(["n0"]);
  assert.deepEqual(await transact(cluster, "n0", read(1), read(2)), [1, null]);
});

// Guarantee: Restarts
Deno.test("txn: writes from before a kill never override later ones", async () => {
  const cluster = await Cluster.start(txn);
  for (let value = 0; value < 200; value++) {
    await transact(cluster, "n0", write(1, value));
  }
  await cluster.pass(1000);
  const oldMessages = [...cluster.sent];
  // The new incarnation reaches no peer, and lin-tso only after two seconds.
  cluster.partition(["n0"], ["n1", "n2", "lin-tso"]);
  cluster.start("n0");
  const written = transact(cluster, "n0", write(1, -1));
  await cluster.pass(2000);
  cluster.partition(["n0"], ["n1", "n2"]);
  await written;
  await cluster.recover();
  for (const { src, dest, body } of oldMessages) cluster.send(src, dest, body);
  await cluster.recover();
  for (const id of NODES) {
    assert.deepEqual(await transact(cluster, id, read(1)), [-1]);
  }
});

Deno.test("txn: transactions stay atomic and copies converge when nodes are killed", async () => {
  for await (const cluster of clustersOf(txn, 4)) {
    // Keys k and k + 20 are always written together.
    const readAll = Array.from({ length: 40 }, (_, key) => read(key));
    await underFaults(cluster, ALL_FAULTS, async (id, step) => {
      const key = cluster.random.integer(20);
      const seen = await transact(
        cluster,
        id,
        ...readAll,
        write(key, step),
        write(key + 20, step),
      );
      assert.deepEqual(seen.slice(0, 20), seen.slice(20));
    });
    const expected = await transact(cluster, "n0", ...readAll);
    for (const id of cluster.ids) {
      assert.deepEqual(await transact(cluster, id, ...readAll), expected);
    }
  }
});

Deno.test("txn: a delta for an earlier incarnation is rejected, because it omits that incarnation's writes", async () => {
  const cluster = new Cluster(txn, { nodes: 2 });
  await transact(cluster, "n0", write(1, 1));
  await cluster.pass(50);
  await transact(cluster, "n1", read(1), write(2, 2));
  await cluster.pass(50);
  const delayed = cluster.sent.filter(({ src }) => src === "n1");
  cluster.kill("n1");
  await cluster.restart(["n0"]);
  for (const { src, dest, body } of delayed) cluster.send(src, dest, body);
  assert.deepEqual(await transact(cluster, "n0", read(1), read(2)), [
    null,
    null,
  ]);
});

Deno.test("txn: about every 20 ms, a node passes its new changes on to peers", async () => {
  const cluster = new Cluster(txn, { nodes: 8 });
  await cluster.ready();
  await transact(cluster, "n5", write(1, 1));
  await cluster.pass(3 * 25); // A change reaches eight nodes in three hops.
  for (const id of cluster.ids) {
    assert.deepEqual(await transact(cluster, id, read(1)), [1]);
  }
});

Deno.test("txn: only equal JSON values are the same key, and any value can be stored", async () => {
  const cluster = new Cluster(txn);
  const writes = [["w", 1, 0], ["w", "1", false], ["w", { a: 1, b: 2 }, ""]];
  await cluster.request("n0", { type: "txn", txn: writes });
  const reads = [1, "1", { b: 2, a: 1 }].map((key) => ["r", key, null]);
  const reply = await cluster.request("n0", { type: "txn", txn: reads });
  assert.deepEqual((reply.txn as unknown[][]).map(([, , value]) => value), [
    0,
    false,
    "",
  ]);
});

Deno.test("txn: a transaction reads its own writes", async () => {
  const cluster = await Cluster.start(txn);
  const values = await transact(cluster, "n0", read(1), write(1, 0), read(1));
  assert.deepEqual(values, [null, 0]);
});

for (const [network, fault] of NETWORKS) {
  Deno.test(`txn: conflicting transactions are atomic and converge ${network}`, async () => {
    const cluster = await Cluster.start(txn);
    cluster.fault = fault;
    for (let value = 0; value < 90; value++) {
      const id = NODES[value % NODES.length];
      const [first, second] = await transact(cluster, id, read(1), read(2));
      assert.equal(first, second);
      // No other transaction may see the intermediate value -1.
      await transact(
        cluster,
        id,
        write(1, -1),
        write(2, value),
        write(1, value),
      );
      await cluster.pass(10);
    }
    await cluster.recover();
    const [winner] = await transact(cluster, "n0", read(1));
    assert.ok(
      winner !== null && winner >= 87,
      `${winner} is no node's last write.`,
    );
    for (const id of NODES) {
      const values = await transact(cluster, id, read(1), read(2));
      assert.deepEqual(values, [winner, winner]);
    }
  });

  Deno.test(`txn: every write reaches every node ${network}`, async () => {
    const cluster = await Cluster.start(txn);
    cluster.fault = fault;
    const keys = Array.from({ length: 90 }, (_, key) => key);
    for (const key of keys) {
      await transact(cluster, NODES[key % NODES.length], write(key, key));
      await cluster.pass(10);
    }
    await cluster.recover();
    for (const id of NODES) {
      assert.deepEqual(await transact(cluster, id, ...keys.map(read)), keys);
    }
  });
}

Deno.test("txn: a write replaces a value that came from another node", async () => {
  const cluster = await Cluster.start(txn);
  for (const id of NODES) {
    for (const value of [1, 2, 3]) await transact(cluster, id, write(1, value));
    await cluster.recover();
    await transact(cluster, "n1", write(1, 4));
    await cluster.recover();
    assert.deepEqual(await transact(cluster, id, read(1)), [4]);
  }
});

Deno.test("txn: a large lost delta is resent promptly, and only once", async () => {
  for (const isBusy of [false, true]) {
    const cluster = new Cluster(txn, { nodes: 2, latency: 100 });
    await cluster.pass(2000);
    cluster.fault = { loss: 1 };
    await transact(
      cluster,
      "n0",
      ...Array.from({ length: 200 }, (_, key) => write(key, key)),
    );
    await cluster.pass(100);
    cluster.fault = {};
    cluster.sent.length = 0;
    // The next delta reveals the gap. Without one, it takes a poll.
    for (let time = 0; time < (isBusy ? 350 : 1100); time += 50) {
      if (isBusy) await transact(cluster, "n0", write(0, time));
      await cluster.pass(50);
    }
    assert.deepEqual(await transact(cluster, "n1", read(199)), [199]);
    await cluster.recover();
    assert.equal(
      cluster.sent.filter(({ line }) => line.length > 5000).length,
      1,
    );
  }
});

Deno.test("txn: a transaction right after a long partition is answered, even if lin-tso never replied", async () => {
  const cluster = new Cluster(txn, { nodes: 2, latency: 1 });
  cluster.isLost = (src) => src === "lin-tso";
  await cluster.pass(20_000);
  cluster.partition(["n0"], ["n1"]);
  await cluster.pass(6000);
  cluster.heal();
  for (const id of ["n1", "n0"]) {
    await cluster.request(id, { type: "txn", txn: [["w", id, 1]] });
    await cluster.pass(30);
  }
});

Deno.test("txn: a transaction reads its own write of any falsy value", async () => {
  const cluster = new Cluster(txn);
  for (const value of [null, false, 0, ""]) {
    await cluster.request("n0", { type: "txn", txn: [["w", 1, "old"]] });
    const steps = [["w", 1, value], ["r", 1, null]];
    const reply = await cluster.request("n0", { type: "txn", txn: steps });
    assert.deepEqual(reply.txn, [["w", 1, value], ["r", 1, value]]);
  }
});

// Guarantee: Startup
Deno.test("txn: an isolated node answers init in time, but holds transactions until its clock is safe", async () => {
  const cluster = new Cluster(txn, { nodes: 2, latency: 10 });
  await cluster.ready();
  await writeOldValues(cluster, "n1");
  await cluster.pass(100);
  cluster.fault = { loss: 1 };
  cluster.start("n1");
  await cluster.pass(9900);
  assert.equal(cluster.isUp("n1"), true);
  assert.match(cluster.log.join("\n"), /wait until lin-tso/);
  const held = cluster.submit("n1", { type: "txn", txn: [write(1, -1)] });
  assert.equal(await held.first(1000), undefined);
  cluster.fault = {};
  assert.equal((await held.first())?.type, "txn_ok");
  await cluster.pass(2000);
  for (const id of cluster.ids) {
    assert.deepEqual(await transact(cluster, id, read(1)), [-1]);
  }
});

/** Starts a cluster, after which lin-tso stops replying. */
async function withSilentService(nodes: number): Promise<Cluster> {
  const cluster = new Cluster(txn, { nodes, latency: 10 });
  await cluster.pass(100);
  cluster.partition(["lin-tso"], cluster.ids);
  return cluster;
}

/**
 * Runs `action`, and withholds the deltas that `src` sends meanwhile to `receivers`.
 * Returns a function that delivers them.
 */
async function delayDeltas(
  cluster: Cluster,
  src: string,
  receivers: string[],
  action: () => Promise<unknown>,
): Promise<() => void> {
  const deliveries: (() => void)[] = [];
  cluster.isLost = (from, dest, body) => {
    const isDelayed = from === src && receivers.includes(dest) &&
      body.type === "delta";
    if (isDelayed) deliveries.push(() => cluster.send(src, dest, body));
    return isDelayed;
  };
  await action();
  await cluster.pass(100);
  cluster.isLost = undefined;
  assert.ok(deliveries.length > 0);
  return () => deliveries.forEach((deliver) => deliver());
}

/** Gives key 1 a timestamp that is well ahead of the other nodes' clocks. */
async function writeOldValues(cluster: Cluster, id: string): Promise<void> {
  for (let i = 0; i < 20; i++) await transact(cluster, id, write(1, i));
}

async function assertNewWriteWins(
  cluster: Cluster,
  id: string,
  deliverOld: () => void,
): Promise<void> {
  await transact(cluster, id, write(1, -1));
  deliverOld();
  await cluster.pass(2000);
  for (const id of cluster.ids) {
    assert.deepEqual(await transact(cluster, id, read(1)), [-1]);
  }
}

// Guarantee: Startup
Deno.test("txn: a starting node waits for lin-tso or all of its peers", async () => {
  const cluster = await withSilentService(3);
  const deliver = await delayDeltas(
    cluster,
    "n2",
    ["n0", "n1"],
    () => writeOldValues(cluster, "n2"),
  );
  const start = cluster.now();
  await cluster.restart(["n2"]);
  assert.ok(cluster.now() - start < 600);
  assert.deepEqual(cluster.log, []);
  await assertNewWriteWins(cluster, "n2", deliver);
});

/**
 * Restarts n2 without lin-tso. Its old writes reach only n1, and only after n2
 * has copied the peers' data. Returns before the first fence.
 */
async function restartWithStraggler(): Promise<Cluster> {
  const cluster = await withSilentService(3);
  cluster.partition(["lin-tso", "n0"], ["n2"]);
  const deliver = await delayDeltas(
    cluster,
    "n2",
    ["n1"],
    () => writeOldValues(cluster, "n2"),
  );
  cluster.partition(["lin-tso"], cluster.ids);
  cluster.start("n2");
  await cluster.pass(100);
  deliver();
  return cluster;
}

Deno.test("txn: without lin-tso, a node overtakes an old write that only one peer has", async () => {
  const cluster = await restartWithStraggler();
  const deliver = await delayDeltas(
    cluster,
    "n1",
    ["n0", "n2"],
    () => cluster.ready(),
  );
  assert.deepEqual(await transact(cluster, "n1", read(1)), [19]);
  await assertNewWriteWins(cluster, "n2", deliver);
});

Deno.test("txn: without lin-tso, an old write cannot return through a peer that restarts meanwhile", async () => {
  const cluster = await restartWithStraggler();
  const delayed: [dest: string, delta: Body][] = [];
  cluster.isLost = (src, dest, body) => {
    if (src === "n1" && body.type === "delta") delayed.push([dest, body]);
    return body.type === "delta" || (body.type === "fence" && dest === "n1");
  };
  // n1 passes the others' first fences, and dies without reporting its clock.
  await cluster.pass(2000);
  cluster.start("n1");
  cluster.isLost = (src, _dest, { type }) => src === "n1" && type === "fence";
  for (let i = 0; i < 20 && !cluster.isUp("n2"); i++) await cluster.pass(100);
  await assertNewWriteWins(cluster, "n2", () => {
    cluster.heal();
    for (const [dest, delta] of delayed) cluster.send("n1", dest, delta);
  });
});

Deno.test("txn: a node that has its timestamp requests no further fence", async () => {
  const cluster = await withSilentService(2);
  const fences = () =>
    cluster.sent.filter(({ body }) => body.type === "fence").length;
  await cluster.pass(2000);
  assert.equal(fences(), 0);
  cluster.isLost = (_src, _dest, { type }) => type === "fence";
  cluster.start("n0");
  await cluster.pass(1000);
  cluster.heal();
  await cluster.pass(8000);
  assert.equal(fences(), 1);
});

Deno.test("txn: a restart advances the clock by billions of transactions", async () => {
  const cluster = new Cluster(txn, { nodes: 2, latency: 1 });
  await cluster.ready();
  async function timeOfWriteAfterRestart(): Promise<number> {
    await cluster.restart(["n0"]);
    await cluster.request("n0", { type: "txn", txn: [["w", 1, 1]] });
    await cluster.pass(100);
    const writes = cluster.sent.flatMap(({ body }) =>
      (body.writes ?? []) as [string, unknown, [count: number]][]
    );
    return Math.max(...writes.map(([, , [count]]) => count));
  }
  const before = await timeOfWriteAfterRestart();
  assert.ok(await timeOfWriteAfterRestart() - before > 2e9);
});
