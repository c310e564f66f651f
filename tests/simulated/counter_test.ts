import assert from "node:assert/strict";
import counter from "../../counter.ts";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { TestCluster } from "@glomers/cluster/testing";
import { assertMentions, tries } from "@glomers/test-support";

function run(seed: number, flags: string) {
  const args = ["--program", "-", "--seed", `${seed}`, ...flags.split(" ")];
  return simulate(parseRun(args), counter);
}

const FAULTS = "--nemesis partition,kill,pause --nemesis-interval 3 " +
  "--p-loss 0.05 --p-duplicate 0.05 --latency 20 --latency-dist exponential";

for (const workload of ["g-counter", "pn-counter"]) {
  Deno.test(`counter: ${workload} reads are exact after every fault`, async () => {
    for (let seed = 0; seed < tries(20); seed++) {
      const result = await run(
        seed,
        `-w ${workload} --node-count 3 --rate 100 --time-limit 20 ${FAULTS}`,
      );
      const text = `seed ${seed}: ${result.explanation.join("\n")}`;
      assert.equal(result.valid, true, text);
    }
  });
}

Deno.test("counter: an operation needs at most one message between servers", async () => {
  const result = await run(
    1,
    "-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition",
  );
  assert.equal(result.valid, true, result.explanation.join("\n"));
  assert.ok(
    (result.net.servers.msgsPerOp ?? 0) <= 1,
    JSON.stringify(result.net),
  );
});

Deno.test("counter: sums are sent again to a peer that reports old ones", async () => {
  const cluster = new TestCluster(counter, { nodes: 2, latency: 10 });
  await cluster.ready();
  for (let sum = 1; sum <= 5; sum++) {
    cluster.partition(["n0"], ["n1"]);
    cluster.request("n0", { type: "add", delta: 1 });
    await cluster.pass(700); // The update to the peer is lost.
    cluster.heal();
    cluster.send("n1", "n0", { type: "gossip", sums: {} });
    await cluster.pass(400);
    const { replies } = cluster.request("n1", { type: "read" });
    await cluster.pass(1);
    assert.equal(replies[0]?.value, sum);
  }
});

for (const value of [null, [], [0, 0, ""], [0, 5, "other"], [-1, 0, ""]]) {
  Deno.test(`counter: an add reports another program's ${JSON.stringify(value)} instead of overwriting it`, async () => {
    const lab = new TestCluster(counter, { nodes: 1, latency: 10 });
    await lab.ready();
    await lab.pass(100);
    await lab.request("seq-kv", { type: "write", key: "n0", value }).first();
    const add = lab.request("n0", { type: "add", delta: 1 });
    await assert.rejects(add.first(), ({ message }: Error) => {
      assertMentions(message, "TypeError", "n0", "seq-kv");
      return true;
    });
  });
}
