/**
 * Broken nodes of the simple workloads, each caught by what is wrong with it,
 * and correct ones under the same faults.
 */
import assert from "node:assert/strict";
import { type Program } from "../../lib/maelstrom.ts";
import { parseTestOptions } from "../../workbench/cli/options.ts";
import { simulate } from "../../workbench/run/run.ts";
import { tries } from "../support/tries.ts";
import { brokenNodes } from "./basic_nodes.ts";

/** Of several seeds all must pass the twin, and one must catch the node. */
const SEEDS = 5;

async function explanation(program: Program, flags: string, seed: number) {
  const result = await simulate(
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
  return { valid: result.valid, text: result.explanation.join("\n") };
}

/** The expected explanation for each broken node, by its name. */
const findings: Readonly<Record<string, RegExp>> = {
  "echo that shortens":
    /echo: sent "Please echo \d+" to n\d, but received .*"Please e"/,
  "echo that is one late": /echo: sent "Please echo \d+" to n\d, but received/,
  "ids by the clock": /the id \d+ was given out \d+ times, by op \d+/,
  "ids by chance, too short": /the id \d+ was given out 2 times/,
  "ids counted from 0 in each life": /the id "n\d-\d+" was given out \d+ times/,
  "a value told once, and lost": /set: \d+ is lost\. It was known at op \d+/,
  "a value told once, into a partition": /set: \d+ is lost/,
  "a value told nobody": /set: \d+ is lost/,
  "a value that comes twice and stays twice":
    /set: \d+ stands [23] times in one read/,
  "a node that nobody tells":
    /set: the final read .*misses \d+ of the elements.*known at op/,
  "a value that nobody sent":
    /set: the read .* shows \d+, which nobody had sent/,
  "a set that nobody tells one node of":
    /set: the final read .*misses \d+ of the elements.*known at op/,
  "values that are forgotten after a while":
    /set: \d+ is lost.*last seen by the read that began at op \d+/,
  "a set that each node keeps to itself": /set: \d+ is lost/,
  "a set with repetitions": /set: \d+ stands [23] times in one read/,
  "a counter that adds again when the answer is lost":
    /the final read at op \d+ .* the acknowledged adds sum up to \d+/,
  "a counter that tells once, into a partition": /the final read at op \d+/,
  "a counter that dies with its node": /the final read at op \d+/,
  "a counter that tells nobody": /the final read at op \d+/,
  "a counter that reads stale values from seq-kv": /the final read at op \d+/,
  "a counter that only goes up": /the final read at op \d+/,
};

for (const { name, flags, broken, twin } of brokenNodes) {
  const finding = findings[name];
  Deno.test(`broken: ${name}, is caught`, async () => {
    const said: string[] = [];
    for (let seed = 0; seed < SEEDS && !finding.test(said.join()); seed++) {
      const { valid, text } = await explanation(broken, flags, seed);
      if (valid === false) said.push(text);
    }
    assert.match(said.join("\n"), finding);
  });

  Deno.test(`correct: the twin of ${name}, passes`, async () => {
    for (let seed = 0; seed < tries(SEEDS); seed++) {
      const { valid, text } = await explanation(twin, flags, seed);
      assert.equal(valid, true, text);
    }
  });
}
