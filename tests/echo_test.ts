import assert from "node:assert/strict";
import echo from "../echo.ts";
import { Cluster } from "./support/cluster.ts";
import { ALL_FAULTS, underFaults } from "./support/faults.ts";

const VALUES = ["", "é 🐢\n", 0, -1.5, 2n ** 70n, false, null, [], { a: [{}] }];

// Guarantee: Fidelity
Deno.test("echo: a running node returns any JSON value unchanged", async () => {
  const cluster = await Cluster.start(echo);
  await underFaults(cluster, ALL_FAULTS, async (id, step) => {
    const value = VALUES[step % VALUES.length];
    const reply = await cluster.request(id, { type: "echo", echo: value });
    assert.deepEqual(reply.echo, value);
  });
});
