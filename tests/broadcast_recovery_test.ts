/** Tests the reads of `broadcast.ts` while a node recovers its log. */
import assert from "node:assert/strict";
import broadcast from "../broadcast.ts";
import { Cluster } from "./support/cluster.ts";

Deno.test("broadcast: no read succeeds until the log is recovered, however long that takes", async () => {
  const cluster = new Cluster(broadcast);
  await cluster.ready();
  await cluster.request("n0", { type: "broadcast", message: 7 });

  cluster.isLost = (_src, dest) => dest === "lin-kv";
  await cluster.restart(["n0"]);
  const reply = await cluster.submit("n0", { type: "read" }).first();
  assert.notEqual(reply?.type, "read_ok");

  cluster.isLost = undefined;
  const { messages } = await cluster.request("n0", { type: "read" });
  assert.deepEqual(messages, [7]);
});
