import assert from "node:assert/strict";
import echo from "../echo.ts";
import { underDrawnFaults } from "./support/drawn_faults.ts";
import { onDrawnNetworks } from "./support/networks.ts";

const DRAWS = { seeds: { quick: 1, full: 20 } };
const VALUES = ["", "é 🐢\n", 0, -1.5, 2n ** 70n, false, null, [], {}];

// Guarantee: Fidelity
Deno.test("echo: a running node returns any JSON value unchanged", async () => {
  await onDrawnNetworks(echo, DRAWS, async (cluster, network) => {
    await underDrawnFaults(cluster, network, async (id, step) => {
      const leaf = cluster.random.pick(VALUES);
      const value = cluster.random.pick([leaf, [step, leaf], { step, leaf }]);
      const reply = await cluster.request(id, { type: "echo", echo: value });
      assert.deepEqual(reply.echo, value);
    });
  });
});
