/**
 * Runs in which true facts once led to a false cause. The verifier cannot
 * detect those, because it checks the facts and not the inference.
 */
import assert from "node:assert/strict";
import { oneLogOfAll as oneLog, oneRoot } from "@glomers/lessons/programs";
import { runCase } from "@glomers/test-support/runs";

for (const seed of ["3", "5"]) {
  Deno.test(`a sequence number in a digest is not taken for a value, seed ${seed}`, async () => {
    const flags = "-w broadcast --node-count 9 --rate 50 --time-limit 4 " +
      "--nemesis kill --nemesis-interval 1 --latency 20 --p-loss 0.05";
    const { result, events } = await runCase("digests", flags, () => oneRoot)
      .run(seed);
    assert.equal(result.valid, false);
    const cited = new Set(result.findings.flatMap(({ messages }) => messages));
    const digests = events.filter(({ packet }) =>
      cited.has(packet.id) && packet.body.type === "digest"
    );
    assert.equal(digests.length, 0);
  });
}

Deno.test("a wait for a dropped message is not a deadlock", async () => {
  const flags =
    "-w kafka --node-count 3 --rate 20 --time-limit 10 --latency 10 --nemesis partition --nemesis-interval 3 --availability 0.96 --p-loss 0.1";
  const { result } = await runCase("drops", flags, () => oneLog)
    .run("evidence/1");
  assert.deepEqual(result.findings.map(({ type }) => type), ["unavailable"]);
});
