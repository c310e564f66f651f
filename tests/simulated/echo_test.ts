import assert from "node:assert/strict";
import echo from "../../echo.ts";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { TestCluster } from "@glomers/cluster/testing";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("echo: every request is answered at once, even during partitions", async () => {
  const flags =
    "-w echo --program - --node-count 3 --rate 50 --time-limit 10 " +
    "--nemesis partition --nemesis-interval 2 --availability total --seed echo";
  const result = await simulate(parseRun(flags.split(" ")), echo);
  assert.equal(result.valid, true, result.explanation.join("\n"));
  assert.equal(result.latencies["1"], 0);
  assert.equal(result.net.servers.msgsPerOp, 0);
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
