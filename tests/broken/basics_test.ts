/**
 * Each broken node of the simple workloads produces the expected finding, and its
 * correct twin passes under the same faults.
 */
import assert from "node:assert/strict";
import { type Program } from "../../lib/maelstrom.ts";
import { parseTestOptions } from "../../workbench/cli/commands/test.ts";
import { simulate } from "../../workbench/run/run.ts";
import { tries } from "../support/tries.ts";
import { brokenNodes } from "./basic_nodes.ts";

/**
 * The number of seeds. The twin must pass with every seed, and the broken node
 * must fail with at least one.
 */
const SEEDS = 5;

function run(program: Program, flags: string, seed: number) {
  return simulate(
    parseTestOptions([
      "--bin",
      "-",
      "--seed",
      `broken ${seed}`,
      "--node-count",
      "3",
      "--time-limit",
      "10",
      ...flags.split(" "),
    ]),
    program,
  );
}

/** The type of finding that each broken node must produce, by its name. */
const expectedTypes: Readonly<Record<string, string>> = {
  "echo that shortens": "wrong",
  "echo that is one late": "wrong",
  "ids by the clock": "duplicated",
  "ids by chance, too short": "duplicated",
  "ids counted from 0 in each life": "duplicated",
  "a value that comes twice and stays twice": "duplicated",
  "a set with repetitions": "duplicated",
  "a value told once, and lost": "lost",
  "a value told once, into a partition": "lost",
  "a value told nobody": "lost",
  "values that are forgotten after a while": "lost",
  "a set that each node keeps to itself": "lost",
  "a node that nobody tells": "missing",
  "a set that nobody tells one node of": "missing",
  "a value that nobody sent": "phantom",
  "a counter that adds again when the answer is lost": "wrong",
  "a counter that tells once, into a partition": "wrong",
  "a counter that dies with its node": "wrong",
  "a counter that tells nobody": "wrong",
  "a counter that reads stale values from seq-kv": "wrong",
  "a counter that only goes up": "wrong",
};

/** The only cause that the checker may name for a node. The others have none. */
const trueCauses: Readonly<Partial<Record<string, string>>> = {
  "echo that is one late": "other-payload",
  "a value that comes twice and stays twice": "applied-twice",
  "a set with repetitions": "applied-twice",
  "a counter that adds again when the answer is lost": "applied-twice",
  "a counter that tells nobody": "only-own-adds",
  "a counter that only goes up": "only-increments",
};

for (const { name, flags, broken, twin } of brokenNodes) {
  Deno.test(`the broken node is caught: ${name}`, async () => {
    for (let seed = 0; seed < SEEDS; seed++) {
      const { valid, workload } = await run(broken, flags, seed);
      const findings = (workload.findings ?? [])
        .filter(({ type }) => type === expectedTypes[name]);
      if (valid !== false || findings.length === 0) continue;
      const causes = new Set(
        findings.flatMap(({ cause }) => cause?.type ?? []),
      );
      const expected = trueCauses[name];
      assert.deepEqual([...causes], expected === undefined ? [] : [expected]);
      return;
    }
    assert.fail(`No seed produced a finding of type ${expectedTypes[name]}.`);
  });

  Deno.test(`the correct twin passes: ${name}`, async () => {
    for (let seed = 0; seed < tries(SEEDS); seed++) {
      const { valid, explanation } = await run(twin, flags, seed);
      assert.equal(valid, true, explanation.join("\n"));
    }
  });
}
