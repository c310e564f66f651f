import assert from "node:assert/strict";
import echo from "../../echo.ts";
import { simulate, TestCluster } from "glomers/testing";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("echo: every request is answered at once, even during partitions", async () => {
  const { figures } = await simulate(echo, {
    workload: "echo",
    nodeCount: 3,
    rate: 50,
    timeLimit: 10,
    nemesis: ["partition"],
    nemesisInterval: 2,
    availability: "total",
    seed: "echo",
  });
  assert.equal(figures.latency?.max, 0);
  assert.equal(figures.msgsPerOp, 0);
});

Deno.test(
  "echo: a value that cannot be preserved is rejected with the reason",
  needs("permissions"),
  async (t) => {
    const cluster = new TestCluster(echo, { nodes: 1 });
    await cluster.ready();
    const refusal = async (body: string) =>
      `${(await cluster.request("n0", body).first())?.text}`;
    const inexact = await refusal('{"type":"echo","echo":1e-400}');
    await wording.assert(t, inexact);
    await wording.assert(t, await refusal('{"type":"echo"}'));
  },
);
