import uniqueIds from "../../unique_ids.ts";
import { simulate } from "glomers/testing";
import { sized } from "@glomers/test-support";
import { HOSTILE } from "../support/hostile.ts";

Deno.test("unique_ids: IDs are unique under every fault", async () => {
  const rate = sized({ quick: 200, full: 1000 });
  await simulate(uniqueIds, {
    workload: "unique-ids",
    nodeCount: 3,
    rate,
    timeLimit: 20,
    ...HOSTILE,
    latency: 10,
  });
});
