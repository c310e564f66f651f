import assert from "node:assert/strict";
import listAppend from "../../beyond/list_append.ts";
import { type Answer, TestCluster } from "@glomers/cluster/testing";

/**
 * Starts a three-node cluster and returns it with a function that runs a
 * transaction on a node.
 */
async function startCluster(consistency: string) {
  const cluster = new TestCluster(listAppend, {
    nodes: 3,
    latency: 5,
    args: ["--consistency", consistency],
  });
  await cluster.ready();
  await cluster.pass(500);
  const run = (id: string, ...txn: readonly (readonly unknown[])[]) =>
    cluster.request(id, { type: "txn", txn });
  return { cluster, run };
}

const values = ({ replies: [reply] }: Answer) => {
  assert.ok(Array.isArray(reply?.txn), "not answered");
  return reply.txn.map(([, , value]) => value);
};

const weakModels = [
  "read-uncommitted",
  "read-committed",
  "monotonic-atomic-view",
];

for (const model of [...weakModels, "causal"]) {
  Deno.test(`list_append: ${model}, an isolated node replies immediately`, async () => {
    const { cluster, run } = await startCluster(model);
    cluster.partition(["n0"], ["n1", "n2", "lin-kv"]);
    const answer = run("n0", ["w", "x", 1], ["r", "x", null]);
    await cluster.pass(1);
    assert.deepEqual(values(answer), [1, 1]);
    cluster.heal();
    await cluster.pass(5000);
    const others = run("n2", ["r", "x", null]);
    await cluster.pass(1);
    assert.deepEqual(values(others), [1]);
  });
}

for (const model of weakModels) {
  Deno.test(`list_append: ${model}, appends on both sides of a partition converge to one order after it heals`, async () => {
    const { cluster, run } = await startCluster(model);
    cluster.partition(["n0"], ["n1", "n2"]);
    const answers = [
      run("n0", ["append", "x", 1], ["r", "x", null]),
      run("n1", ["append", "x", 2], ["r", "x", null]),
    ];
    await cluster.pass(1000);
    // The order of the two appends is still undecided, so neither is visible.
    assert.deepEqual(answers.map(values), [[1, null], [2, null]]);
    cluster.heal();
    await cluster.pass(5000);
    const reads = cluster.ids.map((id) => run(id, ["r", "x", null]));
    await cluster.pass(1);
    const [[list], ...others] = reads.map(values);
    assert.deepEqual([...list].sort(), [1, 2]);
    for (const other of others) assert.deepEqual(other, [list]);
  });
}

for (
  const model of ["snapshot-isolation", "serializable", "strict-serializable"]
) {
  Deno.test(`list_append: ${model}, acknowledged writes survive a restart of all nodes`, async () => {
    const { cluster, run } = await startCluster(model);
    const written = cluster.ids.map((id) =>
      run(id, ["append", "x", id], ["w", id, 1])
    );
    await cluster.pass(500);
    written.forEach(values);
    for (const id of cluster.ids) cluster.kill(id);
    for (const id of cluster.ids) cluster.start(id);
    await cluster.pass(2000);
    const read = run("n1", ["r", "x", null], ["r", "n0", null]);
    await cluster.pass(500);
    const [list, register] = values(read);
    assert.deepEqual([...list].sort(), cluster.ids);
    assert.equal(register, 1);
  });
}

Deno.test("list_append: after a write conflict, the later transaction is retried on a newer snapshot", async () => {
  const { cluster, run } = await startCluster("snapshot-isolation");
  const both = ["n0", "n1"].map((id) =>
    run(id, ["r", "x", null], ["append", "x", id])
  );
  await cluster.pass(500);
  const seen = both.map((answer) => values(answer)[0]);
  assert.ok(seen.includes(null), "the first transaction reads no list");
  assert.ok(seen.some(Array.isArray), "the second reads the first's append");
});

Deno.test("list_append: snapshot isolation allows write skew, but serializability does not", async () => {
  for (const model of ["snapshot-isolation", "serializable"]) {
    const { cluster, run } = await startCluster(model);
    const both = [
      run("n0", ["r", "x", null], ["w", "y", 1]),
      run("n1", ["r", "y", null], ["w", "x", 1]),
    ];
    await cluster.pass(500);
    const seen = both.map((answer) => values(answer)[0]);
    const isSkewed = seen.every((value) => value === null);
    assert.equal(isSkewed, model === "snapshot-isolation", `${seen}`);
  }
});

for (const model of weakModels) {
  Deno.test(`list_append: ${model}, a node without writes does not keep its peers from exposing appends`, async () => {
    const { cluster, run } = await startCluster(model);
    // Messages from n0 and n2 let n1 expose every append before it has sent
    // anything. The other two nodes still need to hear from n1.
    for (let element = 1; element <= 40; element++) {
      run(element % 2 === 0 ? "n2" : "n0", ["append", "x", element]);
      await cluster.pass(element % 3);
    }
    await cluster.pass(10_000);
    const [first, ...reads] = cluster.ids.map((id) =>
      run(id, ["r", "x", null])
    );
    await cluster.pass(1);
    assert.equal(values(first)[0].length, 40);
    for (const read of reads) assert.deepEqual(values(read), values(first));
  });
}

for (const model of [...weakModels, "causal"]) {
  Deno.test(`list_append: ${model}, nodes catch up soon after a long partition heals`, async () => {
    const { cluster, run } = await startCluster(model);
    cluster.partition(["n0"], ["n1"], ["n2"]);
    const written = cluster.ids.map((id) => run(id, ["w", id, 1]));
    await cluster.pass(20_000);
    written.forEach(values);
    cluster.heal();
    await cluster.pass(1100);
    const keys = cluster.ids.map((id) => ["r", id, null]);
    const reads = cluster.ids.map((id) => run(id, ...keys));
    await cluster.pass(1);
    for (const read of reads) assert.deepEqual(values(read), [1, 1, 1]);
  });
}
