import assert from "node:assert/strict";
import kafka from "../../kafka.ts";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { needs, searchSeeds, sized, tries } from "@glomers/test-support";

function run(seed: number, flags: string) {
  const options = parseRun([
    "-w",
    "kafka",
    "--program",
    "-",
    "--concurrency",
    "2n",
    "--seed",
    `${seed}`,
    ...flags.split(" "),
  ]);
  return simulate(options, kafka);
}

const RATE = sized({ quick: 40, full: 100 });
const FAULTS = "--nemesis partition,kill,pause --nemesis-interval 3 " +
  "--p-loss 0.05 --p-duplicate 0.05 --latency 20 --latency-dist exponential";

for (const nodes of [1, 2, 5]) {
  Deno.test(`kafka: no message is lost, moved or duplicated on ${nodes} nodes under all faults`, async () => {
    for (const seed of searchSeeds(tries(10))) {
      const result = await run(
        seed,
        `--node-count ${nodes} --rate ${RATE} --time-limit 15 ${FAULTS}`,
      );
      const text = `seed ${seed}: ${result.explanation.join("\n")}`;
      assert.equal(result.valid, true, text);
    }
  });
}

Deno.test("kafka: offsets are small and dense", async () => {
  const { history } = await run(
    1,
    `--node-count 2 --rate 200 --time-limit ${sized({ quick: 2, full: 10 })}`,
  );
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
  const { valid, net, explanation } = await run(
    1,
    "--node-count 2 --rate 1000 --time-limit 5",
  );
  assert.equal(valid, true, explanation.join("\n"));
  assert.ok((net.servers.msgsPerOp ?? 0) <= 1.5, JSON.stringify(net));
});

for (
  const [description, flags] of [
    ["a partitioned node", "--nemesis partition --seed house/692"],
    ["an owner that was paused", "--nemesis pause --seed k/397"],
  ]
) {
  Deno.test(
    `kafka: ${description} does not lose every slot to a busy writer`,
    needs(flags.includes("partition") && "slow"),
    async () => {
      const options = parseRun(
        ("-w kafka --program - --node-count 3 --concurrency 8n --time-limit 20 " +
          "--rate 200 --latency 20 --nemesis-interval 4 --key-count 1 " +
          `--max-writes-per-key 10000 --recovers-within 5 ${flags}`).split(" "),
      );
      const { valid, explanation } = await simulate(options, kafka);
      assert.equal(valid, true, explanation.join("\n"));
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
      const { valid, net, explanation } = await run(
        seed,
        "--node-count 5 --rate 500 --time-limit 10 " +
          "--nemesis partition --nemesis-interval 2",
      );
      assert.equal(valid, true, explanation.join("\n"));
      total += net.servers.msgsPerOp ?? NaN;
    }
    assert.ok(total / seeds.length <= 4, `${total / seeds.length}`);
  },
);
