import assert from "node:assert/strict";
import uniqueIds from "../unique_ids.ts";
import { ALL_FAULTS, clustersOf, underFaults } from "./support/faults.ts";
import { harness, INIT } from "./support/harness.ts";
import { parseMessage } from "@glomers/maelstrom";

// Guarantee: Uniqueness
Deno.test("unique_ids: IDs are unique", async () => {
  for await (const cluster of clustersOf(uniqueIds, 4)) {
    const ids: unknown[] = [];
    await underFaults(cluster, ALL_FAULTS, async (node) => {
      ids.push((await cluster.request(node, { type: "generate" })).id);
    });
    assert.equal(new Set(ids).size, ids.length);
    assert.deepEqual(cluster.sent, [], "The nodes need no coordination.");
  }
});

/** Returns the IDs of a node that draws the given random numbers. */
function generate(count: number, name: string, draws: number[]): unknown[] {
  const remaining: number[] = [];
  const { node, sent, receive } = harness({
    init: false,
    runtime: { random: () => remaining.shift() ?? 0 },
  });
  node.start(uniqueIds);
  remaining.push(...draws); // The constructor has drawn a number already.
  node.receive(parseMessage(INIT.replaceAll("n0", name)));
  for (let i = 0; i < count; i++) {
    receive("c1", { type: "generate", msg_id: i });
  }
  return sent.slice(1).map(({ body }) => body.id);
}

// Guarantee: Restarts
Deno.test("unique_ids: each incarnation draws a new 104-bit tag", () => {
  // Each of the 52 bits of two random numbers must affect the ID.
  const ids = generate(1, "n0", [0, 0]);
  for (let bit = 1; bit <= 52; bit++) {
    ids.push(...generate(1, "n0", [2 ** -bit, 0]));
    ids.push(...generate(1, "n0", [0, 2 ** -bit]));
  }
  assert.equal(new Set(ids).size, 1 + 104);
});

Deno.test("unique_ids: the name, the tag and the counter each distinguish IDs", () => {
  const tag = (digits: string): number[] => [0, parseInt(digits, 36) / 2 ** 52];
  const ids = [
    ...generate(70_000, "n0", tag("1")),
    ...generate(20, "n0", tag("11")),
    ...generate(20, "n1", tag("1")),
  ];
  assert.equal(new Set(ids).size, 70_040);
});
