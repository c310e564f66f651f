import assert from "node:assert/strict";
import echo from "../echo.ts";
import { Cluster, NETWORKS } from "./support/cluster.ts";

for (const [network, fault] of NETWORKS) {
  Deno.test(`echo: any payload is returned unchanged ${network}`, async () => {
    const cluster = await Cluster.start(echo);
    cluster.fault = fault;
    for (const payload of ["hello", "", 0, null, { list: [1.5, true] }]) {
      const reply = await cluster.request("n0", {
        type: "echo",
        echo: payload,
      });
      assert.deepEqual(reply.echo, payload);
    }
  });
}
