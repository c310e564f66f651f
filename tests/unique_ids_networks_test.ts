import assert from "node:assert/strict";
import uniqueIds from "../unique_ids.ts";
import { underDrawnFaults } from "./support/drawn_faults.ts";
import { onDrawnNetworks } from "./support/networks.ts";

const DRAWS = { seeds: { quick: 2, full: 20 } };
const GENERATE = { type: "generate" };

// Guarantee: Uniqueness
Deno.test("unique_ids: IDs are unique", async () => {
  await onDrawnNetworks(uniqueIds, DRAWS, async (cluster, network) => {
    const ids: unknown[] = [];
    await underDrawnFaults(cluster, network, async (node) => {
      ids.push((await cluster.request(node, GENERATE)).id);
    });
    assert.equal(new Set(ids).size, ids.length);
  });
});

// Guarantee: Restarts
Deno.test("unique_ids: each incarnation draws a new 104-bit tag", async () => {
  // No sample can measure that probability. This test checks that tags differ
  // and that all their bits vary, even if no time passes between restarts.
  await onDrawnNetworks(uniqueIds, DRAWS, async (cluster, network) => {
    await cluster.ready();
    network.cutRandomLinks();
    network.delayServices(2000);
    const tags: bigint[] = [];
    for (let restart = 0; restart < 40; restart++) {
      await cluster.restart(["n0"]);
      const { id } = await cluster.request("n0", GENERATE);
      const [high, low] = String(id).split(/[.-]/).slice(1, 3)
        .map((digits) => BigInt(parseInt(digits, 36)));
      tags.push(high << 52n | low);
    }
    assert.equal(new Set(tags).size, tags.length);
    const varying = tags.reduce((bits, tag) => bits | (tag ^ tags[0]), 0n);
    assert.equal(varying, 2n ** 104n - 1n);
  });
});
