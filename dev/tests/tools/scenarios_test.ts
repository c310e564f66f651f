import assert from "node:assert/strict";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { ErrorCode } from "@glomers/maelstrom";
import { type Op } from "@glomers/checkers/history";
import { figuresOfRun } from "@glomers/search";
import { scenarios } from "../../tools/scenarios.ts";
import {
  fullGrid,
  type Grid,
  runOf,
  settingsOf,
} from "../../tools/scenarios/grid.ts";
import { solutions } from "../../tools/scenarios/solutions.ts";
import { type Subject } from "../../tools/subjects.ts";
import { InProcessSeeds } from "@glomers/test-support/runs";

const root = fileURLToPath(new URL("../../../", import.meta.url));

const tiny: Grid = {
  latencies: [1, 100],
  spreads: ["constant", "exponential"],
  sizes: [1, 5],
  faults: ["none", "kill"],
  faultLatencies: [100],
  faultSizes: [],
};

async function run() {
  const program = relative("", `${root}dev/test_support/nodes/forgetful.ts`);
  const script: Subject = {
    name: "forgetful",
    flags: `-w broadcast --program ${program}`,
  };
  const about = { grid: tiny, seeds: 1, base: "test" };
  return await scenarios([script], about, new InProcessSeeds());
}

Deno.test("scenarios: a small grid produces a page and charts", async () => {
  const { page, pictures } = await run();
  assert.match(page, /\| `forgetful` +\| constant +\|/);
  assert.deepEqual(Object.keys(pictures).toSorted(), [
    "faults.svg",
    "latency.svg",
    "size.svg",
  ]);
  for (const svg of Object.values(pictures)) {
    assert.match(svg, /^<svg [^]*forgetful[^]*<\/svg>\n$/);
    assert.doesNotMatch(svg, /NaN|undefined/);
  }
  assert.match(page, /# forgetful\b.*\bkill\b.*\b100 ms.*\n.*simulate/);
});

Deno.test("scenarios: each solution has a unique name and valid flags", () => {
  assert.equal(
    new Set(solutions.map(({ name }) => name)).size,
    solutions.length,
  );
  for (const script of solutions) {
    for (const setting of settingsOf(fullGrid)) runOf(script, setting);
  }
});

Deno.test("scenarios: a failed precondition counts as an answer, a timeout does not, and a client crash is ignored", () => {
  const ops: [type: Op["type"], error?: unknown][] = [
    ["ok"],
    ["fail", [ErrorCode.preconditionFailed, "5 is not 3"]],
    ["fail", [ErrorCode.temporarilyUnavailable, "no leader"]],
    ["info", [ErrorCode.timeout, "no reply"]],
    ["info"],
  ];
  const history = ops.flatMap(([type, error], i): Op[] => {
    const op = { index: 2 * i, process: i, time: 0, f: "cas", value: null };
    return [
      { ...op, type: "invoke" },
      { ...op, index: 2 * i + 1, type, error },
    ];
  });
  const net = { sendCount: 0, recvCount: 0, msgCount: 0, msgsPerOp: 3 };
  const { ok, answered, messages, latency } = figuresOfRun({
    history,
    net: { all: net, clients: net, servers: net },
    latencies: {},
    workload: { valid: true },
  });
  assert.deepEqual([ok, answered, messages, latency], [
    1 / 5,
    2 / 4,
    3,
    undefined,
  ]);
});
