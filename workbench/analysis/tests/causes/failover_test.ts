/** Tests which requests explain a lack of availability. */
import assert from "node:assert/strict";
import { type FaultStep } from "@glomers/cluster/faults";
import { message, type Program } from "@glomers/maelstrom";
import { diagnosed } from "@glomers/test-support/runs";

const ping = message("ping", {}, {});

/** Generates IDs without failover, because each one needs the consent of n0. */
const fixedLeader: Program = (node) => {
  let count = 0;
  node.on(ping, () => ({ type: "ping_ok" }));
  node.serve("unique-ids", {
    async generate() {
      if (node.id !== "n0") await node.rpc("n0", ping({}), { timeout: 100 });
      return { type: "generate_ok", id: `${node.id}-${count++}` };
    },
  });
};

const isolate = (node: string, from: number, until: number): FaultStep[] =>
  ["n0", "n1", "n2"].filter((peer) => peer !== node).flatMap((peer) => [
    { at: from, do: "cut", link: [node, peer] },
    { at: until, do: "heal", link: [node, peer] },
  ]);

/** The majority serves its clients in the first partition, but not in the second. */
const FAULTS = [...isolate("n1", 500, 2500), ...isolate("n0", 3000, 5000)]
  .toSorted((a, b) => a.at - b.at);

/** Returns the times of the steps that explain the failure of a check, in ms. */
async function stepTimes(check: string): Promise<number[]> {
  const { run, cause } = await diagnosed(
    fixedLeader,
    `-w unique-ids --node-count 3 --rate 20 --time-limit 6 --seed a ${check}`,
    FAULTS,
  );
  assert.equal(cause, "during-a-fault");
  return run.findings[0].steps.map(({ at }) => at!);
}

Deno.test("failover: the steps come from the partition in which the majority did not serve", async () => {
  const times = await stepTimes("--failover-within 1");
  assert.ok(times.every((at) => at >= 4000 && at < 5000), `${times}`);
});

Deno.test("failover: low availability is explained with the failures of the whole run", async () => {
  const times = await stepTimes("--availability total");
  assert.ok(times.every((at) => at < 2500), `${times}`);
});
