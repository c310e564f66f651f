/**
 * Checks that non-linearizable key-value nodes are caught and that a
 * linearizable node passes.
 */
import assert from "node:assert/strict";
import { type Program } from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "../../run/run.ts";
import {
  brokenLinKvNodes,
  proxy,
  singleNodeStore,
} from "@glomers/test-support/nodes";
import { triedSeeds } from "@glomers/test-support";

function run(program: Program, seed: string, ...flags: string[]) {
  return simulate(
    parseTestOptions([
      "-w",
      "lin-kv",
      "--bin",
      "-",
      "--node-count",
      "3",
      "--seed",
      seed,
      "--concurrency",
      "4n",
      "--rate",
      "100",
      "--time-limit",
      "10",
      "--latency",
      "10",
      "--latency-dist",
      "exponential",
      "--nemesis",
      "partition",
      "--nemesis-interval",
      "2",
      ...flags,
    ]),
    program,
  );
}

for (const [name, program] of Object.entries(brokenLinKvNodes)) {
  Deno.test(`lin-kv: not linearizable: ${name}`, async () => {
    const { workload } = await run(program, "broken");
    assert.equal(workload.valid, false);
    const [finding] = workload.findings ?? [];
    assert.ok(finding.key !== undefined && finding.operations.length > 0);
  });
}

for (const answer of ["error 20", "null"] as const) {
  Deno.test(`lin-kv: a store that loses its data on a kill is caught when reads return ${answer}`, async () => {
    const forgetful = singleNodeStore(answer);
    const flags = ["--nemesis-interval", "0.3", "--nemesis"];
    const result = await run(forgetful, "forgets", ...flags, "kill");
    assert.equal(result.workload.valid, false);
    assert.equal(result.workload.asMaelstrom?.valid, true);
    assert.ok(
      result.workload.findings?.some(({ type }) => type === "forgotten"),
    );
    const { workload } = await run(forgetful, "forgets", ...flags, "pause");
    assert.equal(workload.valid, true, workload.explanation?.join("\n"));
  });
}

for (const flags of ["", "--nemesis partition,pause,kill", "--p-loss 0.1"]) {
  Deno.test(`lin-kv: a proxy of a linearizable store passes ${flags}`, async () => {
    for (const seed of triedSeeds(["1", "2", "3"])) {
      const result = await run(
        proxy((node) => node.linKv),
        seed,
        ...flags.split(" ").filter((flag) => flag !== ""),
      );
      assert.equal(result.valid, true, result.explanation.join("\n"));
      assert.ok(result.stats.details?.okCount, "nothing succeeded");
    }
  });
}
