/** The cost of a backlog in `beyond/list_append.ts` is linear in its length. */
import assert from "node:assert/strict";
import listAppend from "../../beyond/list_append.ts";
import { TestCluster } from "@glomers/cluster/testing";
import { sized } from "@glomers/test-support";

async function start(model: string, latency = 1): Promise<TestCluster> {
  const cluster = new TestCluster((node) => {
    node.reveal = () => {}; // The invariants compare whole lists.
    listAppend(node);
  }, { nodes: 3, latency, args: ["--consistency", model] });
  await cluster.ready();
  return cluster;
}

/**
 * The array methods that visit every element, including the one behind `...`.
 */
const scans = [
  "sort",
  "filter",
  "find",
  "findIndex",
  "some",
  Symbol.iterator,
] as const;

/** Runs `work` and returns the total length of the arrays that it scans. */
async function countSteps(work: () => Promise<void>): Promise<number> {
  const prototype: object = Array.prototype;
  const originals = scans.map((name) => Reflect.get(prototype, name));
  let steps = 0;
  scans.forEach((name, i) => {
    Reflect.set(prototype, name, function (this: unknown[]) {
      steps += this.length;
      return Reflect.apply(originals[i], this, arguments);
    });
  });
  try {
    await work();
  } finally {
    scans.forEach((name, i) => Reflect.set(prototype, name, originals[i]));
  }
  return steps;
}

/**
 * Builds a backlog at n2 by writing at n1 while n2 is missing a write from n0
 * that those writes depend on.
 */
async function buildBacklog(model: string, f: string, size: number) {
  const cluster = await start(model);
  const run = (id: string, op: unknown[]) =>
    cluster.request(id, { type: "txn", txn: [op] });
  cluster.isLost = (src, dest) => src === "n0" && dest === "n2";
  run("n0", ["w", "cause", 1]);
  await cluster.pass(100);
  for (let i = 1; i <= size; i++) run("n1", [f, "x", i]);
  await cluster.pass(1000);
  cluster.isLost = undefined;
  await cluster.pass(3000);
  const reply = await run("n2", ["r", "x", null]).first();
  const list = Array.from({ length: size }, (_, i) => i + 1);
  assert.deepEqual(reply?.txn, [["r", "x", f === "w" ? size : list]]);
}

for (
  const [model, f] of [
    ["read-uncommitted", "append"],
    ["read-committed", "append"],
    ["monotonic-atomic-view", "append"],
    ["causal", "w"],
    ["causal", "append"],
    ["snapshot-isolation", "append"],
    ["strict-serializable", "append"],
  ]
) {
  Deno.test(`list_append: ${model}, a backlog of "${f}" takes linear time`, async () => {
    const size = sized({ quick: 200, full: 500 });
    const small = await countSteps(() => buildBacklog(model, f, size));
    const large = await countSteps(() => buildBacklog(model, f, 4 * size));
    assert.ok(large < 5 * small, `${small} steps, then ${large}`);
  });
}

Deno.test("list_append: an append leaves earlier reads of its transaction unchanged", async () => {
  const cluster = await start("snapshot-isolation");
  const read = ["r", "x", null];
  const run = (...txn: unknown[]) =>
    cluster.request("n0", { type: "txn", txn }).first();
  await run(["append", "x", 1]);
  const reply = await run(read, ["append", "x", 2], read, ["append", "x", 3]);
  assert.deepEqual(reply?.txn, [
    ["r", "x", [1]],
    ["append", "x", 2],
    ["r", "x", [1, 2]],
    ["append", "x", 3],
  ]);
});

Deno.test("list_append: a healed node receives its backlog once or twice", async () => {
  for (const latency of [1, 100, 500]) {
    const cluster = await start("read-committed", latency);
    cluster.partition(["n0", "n1"], ["n2"]);
    cluster.request("n0", { type: "txn", txn: [["w", "x", "backlog"]] });
    await cluster.pass(5000);
    cluster.heal();
    await cluster.pass(5000);
    const copies = cluster.journal.events.filter(({ type, packet }) =>
      type === "recv" && packet.dest === "n2" &&
      packet.text.includes("backlog")
    ).length;
    assert.ok(copies === 1 || copies === 2, `${copies} at ${latency} ms`);
  }
});
