/** Tests the model of power failures against SQLite, through Python. */
import assert from "node:assert/strict";
import { assertMentions, needs, sized } from "@glomers/test-support";
import { pythonNode, tracedRun } from "@glomers/test-support/system";
import { simulate } from "../../../run/run.ts";
import { type TestResult } from "../../../run/test_result.ts";

// Without -S, each of the many restarts would scan the installed packages.
const NODE = pythonNode("sqlite_node.py", "-S");
/** A load under which many kills interrupt a commit. */
const FLAGS = "-w g-set --node-count 1 --rate 40 --time-limit 3 --disk " +
  "--disk-latency 5 --nemesis kill --nemesis-schedule random --nemesis-interval 0.3";
const SEEDS = sized({ quick: 1, full: 10 });

async function run(seed: number, pragmas: string): Promise<TestResult> {
  const options = tracedRun(NODE, `${FLAGS} --seed ${seed} ${pragmas}`.trim());
  const { Tracer } = await import("../../../hosts/tracer/tracer.ts");
  using tracer = new Tracer(options);
  return await simulate(options, tracer);
}

for (
  const [mode, pragmas] of [
    ["its default mode", ""],
    ["WAL mode", "-- journal_mode=WAL synchronous=FULL"],
    ...["posix", "ext4"].flatMap((name) => [
      [`EXTRA mode on ${name}`, `--file-system ${name} -- synchronous=EXTRA`],
      [
        `WAL mode on ${name}`,
        `--file-system ${name} -- journal_mode=WAL synchronous=FULL`,
      ],
    ]),
  ]
) {
  const name = `SQLite survives power failures in ${mode}`;
  Deno.test(name, needs(...NODE.tools, "slow"), async () => {
    for (let seed = 0; seed < SEEDS; seed++) {
      const { valid, explanation, faultCounts } = await run(seed, pragmas);
      assert.equal(valid, true, explanation.join("\n"));
      assert.match(faultCounts.join(" "), /\d kill/);
    }
  });
}

Deno.test(
  "SQLite loses data without syncs",
  needs("slow", ...NODE.tools),
  async () => {
    const { valid, notes } = await run(0, "-- synchronous=OFF");
    assert.equal(valid, false);
    assertMentions(notes.join("\n"), "data/n0/set.db");
  },
);
