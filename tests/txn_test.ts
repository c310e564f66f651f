import assert from "node:assert/strict";
import txn from "../txn.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";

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

Deno.test("txn: a transaction reads its own writes", async () => {
  const cluster = await Cluster.start(txn);
  const values = await transact(cluster, "n0", read(1), write(1, 5), read(1));
  assert.deepEqual(values, [null, 5]);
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
    }
    await cluster.recover();
    for (const id of NODES) {
      assert.deepEqual(await transact(cluster, id, ...keys.map(read)), keys);
    }
  });
}

Deno.test("txn: a restarted node catches up and overwrites older values", async () => {
  const cluster = await Cluster.start(txn);
  for (const value of [1, 2, 3]) await transact(cluster, "n0", write(1, value));
  await cluster.recover();
  await cluster.restart(["n0"]);
  await cluster.recover();
  assert.deepEqual(await transact(cluster, "n0", read(1), write(1, 4)), [3]);
  await cluster.recover();
  assert.deepEqual(await transact(cluster, "n1", read(1)), [4]);
});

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

Deno.test("txn: a write is kept if its node has restarted and not yet caught up", async () => {
  const cluster = await Cluster.start(txn);
  for (const value of [1, 2, 3]) await transact(cluster, "n0", write(1, value));
  await cluster.recover();
  cluster.fault = { isolated: "n0" };
  await cluster.restart(["n0"]);
  await transact(cluster, "n0", write(1, 4));
  await cluster.recover();
  assert.deepEqual(await transact(cluster, "n1", read(1)), [4]);
});
