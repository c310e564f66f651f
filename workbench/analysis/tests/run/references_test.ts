import assert from "node:assert/strict";
import { pack, unpack } from "../../run/pack.ts";
import { messagePosition } from "../../run/references.ts";
import { runOf } from "@glomers/test-support/runs";

const row = { from: "n0", to: "n1", sent: 1, ended: 2, body: { type: "a" } };

Deno.test("references: message IDs resolve in a sampled report after packing", async () => {
  const run = runOf({ rows: [row, row, row] });
  assert.ok(run.messages);
  const ids = Uint32Array.of(0, 4, 9);
  const sampled = await unpack(
    await pack({ ...run, messages: { ...run.messages, ids, sampling: 4 } }),
  );
  assert.deepEqual(
    [0, 4, 9, 1, 10].map((id) => messagePosition(sampled, id)),
    [0, 1, 2, undefined, undefined],
  );
});

Deno.test("references: without sampling, a message's ID is its position", async () => {
  const run = await unpack(await pack(runOf({ rows: [row, row] })));
  assert.deepEqual([0, 1, 2].map((id) => messagePosition(run, id)), [
    0,
    1,
    undefined,
  ]);
});
