import assert from "node:assert/strict";
import kafka from "../../kafka.ts";
import { simulate } from "glomers/testing";
import { needs, searchSeeds, sized, tries } from "@glomers/test-support";
import { HOSTILE } from "../support/hostile.ts";

const KAFKA = { workload: "kafka", concurrency: "2n", seed: "1" } as const;
const RATE = sized({ quick: 40, full: 100 });

for (const nodes of [1, 2, 5]) {
  Deno.test(`kafka: no message is lost, moved or duplicated on ${nodes} nodes under all faults`, async () => {
    for (const seed of searchSeeds(tries(10))) {
      await simulate(kafka, {
        ...KAFKA,
        ...HOSTILE,
        nodeCount: nodes,
        rate: RATE,
        timeLimit: 15,
        seed: `${seed}`,
      });
    }
  });
}

Deno.test("kafka: offsets are small and dense", async () => {
  const { history } = await simulate(kafka, {
    ...KAFKA,
    nodeCount: 2,
    rate: 200,
    timeLimit: sized({ quick: 2, full: 10 }),
  });
  const offsets = new Map<string, Set<number>>();
  for (const { type, f, value } of history) {
    if (type !== "ok" || f !== "send") continue;
    for (const [, key, [offset]] of value as ["send", string, [number]][]) {
      offsets.getOrInsert(key, new Set()).add(offset);
    }
  }
  assert.ok(offsets.size > 0);
  for (const [key, seen] of offsets) {
    assert.equal(Math.max(...seen), seen.size - 1, `key ${key}`);
  }
});

Deno.test("kafka: at most 1.5 messages between servers per operation", async () => {
  const { figures } = await simulate(kafka, {
    ...KAFKA,
    nodeCount: 2,
    rate: 1000,
    timeLimit: 5,
  });
  assert.ok(figures.msgsPerOp <= 1.5, `${figures.msgsPerOp}`);
});

for (
  const [description, fault, seed] of [
    ["a partitioned node", "partition", "house/692"],
    ["an owner that was paused", "pause", "k/397"],
  ]
) {
  Deno.test(
    `kafka: ${description} does not lose every slot to a busy writer`,
    needs(fault === "partition" && "slow"),
    async () => {
      await simulate(kafka, {
        workload: "kafka",
        nodeCount: 3,
        concurrency: "8n",
        timeLimit: 20,
        rate: 200,
        latency: 20,
        nemesis: [fault],
        nemesisInterval: 4,
        keyCount: 1,
        maxWritesPerKey: 10_000,
        recoversWithin: 5,
        seed,
      });
    },
  );
}

Deno.test(
  "kafka: at most 4 messages per operation with five nodes under partitions",
  needs("slow"),
  async () => {
    const seeds = [2, 3, 4];
    let total = 0;
    for (const seed of seeds) {
      const { figures } = await simulate(kafka, {
        ...KAFKA,
        nodeCount: 5,
        rate: 500,
        timeLimit: 10,
        nemesis: ["partition"],
        nemesisInterval: 2,
        seed: `${seed}`,
      });
      total += figures.msgsPerOp;
    }
    assert.ok(total / seeds.length <= 4, `${total / seeds.length}`);
  },
);
