import assert from "node:assert/strict";
import txn from "../../txn.ts";
import { faultCycles, type Victim } from "@glomers/cluster/faults";
import { Random } from "@glomers/cluster";
import {
  type Answer,
  simulate,
  TestCluster,
  type TestClusterOptions,
} from "glomers/testing";
import { searchSeeds, sized, tries } from "@glomers/test-support";
import { operations, reads } from "../support/transactions.ts";
import { HOSTILE } from "../support/hostile.ts";

class Database extends TestCluster {
  run(id: string, text: string): Answer {
    return this.request(id, { type: "txn", txn: operations(text) });
  }
}

const BOOT = 500;

async function database(
  size: number,
  options?: TestClusterOptions,
): Promise<Database> {
  const cluster = new Database(txn, { nodes: size, ...options });
  await cluster.pass(BOOT);
  return cluster;
}

/** How long after the last fault nodes may still differ, in ms. */
const CONVERGENCE = 1500;

Deno.test("txn: nodes converge soon after the last fault of any kind", async () => {
  for (const seed of searchSeeds(tries(30))) {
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
      () => victim,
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

for (
  const [models, nemesis] of [
    ["causal-cerone,strong-session-read-committed", "partition,pause"],
    ["causal-cerone", "partition,pause,kill"],
  ]
) {
  Deno.test(`txn: ${models} under ${nemesis}, loss, duplication, reordering`, async () => {
    for (const seed of searchSeeds(tries(5))) {
      await simulate(txn, {
        workload: "txn-rw-register",
        nodeCount: 5,
        concurrency: "2n",
        rate: sized({ quick: 100, full: 300 }),
        timeLimit: 5,
        ...HOSTILE,
        nemesis: nemesis.split(","),
        nemesisInterval: 1,
        consistencyModels: models.split(","),
        seed: `${seed}`,
      });
    }
  });
}

for (
  const [name, nodeCount, nemesis] of [
    ["one node", 1, []],
    ["two nodes, partitions", 2, ["partition"]],
    ["five nodes, partitions", 5, ["partition"]],
  ] as const
) {
  Deno.test(`txn: total availability and read committed, ${name}`, async () => {
    const seconds = sized({ quick: 1.5, full: 6 });
    const { figures: { msgsPerOp }, missingFaults } = await simulate(txn, {
      workload: "txn-rw-register",
      nodeCount,
      concurrency: "2n",
      rate: 1000,
      timeLimit: seconds,
      consistencyModels: ["read-committed"],
      availability: "total",
      nemesis,
      nemesisInterval: seconds / 4,
    });
    assert.equal(missingFaults, undefined);
    if (nodeCount === 2) assert.ok(msgsPerOp <= 0.3, `${msgsPerOp}`);
  });
}

Deno.test("txn: an idle node sends no more in a large cluster than in a cluster of ten", async () => {
  async function sentByEach(nodes: number): Promise<number> {
    const cluster = new TestCluster(txn, { nodes });
    await cluster.pass(8000);
    return cluster.journal.events.filter(({ type, time }) =>
      type === "send" && time > 2000
    ).length / nodes;
  }
  const [few, many] = [await sentByEach(10), await sentByEach(30)];
  assert.ok(few > 0 && many < 1.3 * few, `${few} and ${many}`);
});
