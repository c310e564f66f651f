/** Run with `deno test --allow-read --no-check FILE`. */
import { fuzz } from "glomers/testing";

Deno.test("the replicas agree after partitions and message loss", async () => {
  await fuzz(new URL("./node.ts", import.meta.url), {
    workload: new URL("./workload.ts", import.meta.url),
    nemesis: ["partition"],
    pLoss: 0.1,
    runs: 20,
  });
});
