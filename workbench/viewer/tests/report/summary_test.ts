/** Tests the summary of a run's verdict, cost and conditions. */
import assert from "node:assert/strict";
import {
  bestOf,
  describeConditions,
  factsOf,
  headlineWithoutFindings,
  verdictLabel,
  verdictOf,
} from "../../report/summary.ts";
import { explainAbbreviation } from "../../ring/token_text.ts";
import { type Figure, type RunDocument } from "@glomers/analysis";
import { loadWording } from "@glomers/test-support";
import {
  faultOf,
  lostValueRun,
  operationOf,
  runOf,
} from "@glomers/test-support/runs";

const wording = loadWording(import.meta.url);

/**
 * Returns a figure with a meaningless display name, so lookups must use its ID.
 */
function figure(id: Figure["id"], value: number): Figure {
  return { id, name: "", value, unit: "ms", beside: [] };
}

function cost(value: number, beside: Figure["beside"] = []): Figure {
  return {
    ...figure("messages-per-operation", value),
    unit: "msgs/op",
    beside,
  };
}

const linesOf = (run: RunDocument): string =>
  factsOf(run).map(({ text, beside }) =>
    [text, ...beside.map((limit) => limit.text)].join("; ")
  ).join("\n");

Deno.test("summary: verdicts and conditions", async (t) => {
  const settings = [
    { name: "rate", value: "10" },
    { name: "latency", value: "20" },
    { name: "p-loss", value: "0.05", fault: "5% message loss" },
    {
      name: "p-duplicate",
      value: "0.0001",
      fault: "0.01% message duplication",
    },
  ];
  const forgiven = runOf({ forgiven: { count: 3, of: 20 } });
  await wording.assert(
    t,
    [
      verdictOf(lostValueRun()),
      verdictOf(runOf({})),
      verdictOf(runOf({ valid: "unknown" })),
      verdictOf(forgiven),
      headlineWithoutFindings(forgiven),
      headlineWithoutFindings(runOf({ workload: "txn-rw-register" })),
      describeConditions(lostValueRun({ settings })),
    ].join("\n"),
  );
});

Deno.test("summary: a run that did not pass is credited with no guarantee", () => {
  assert.equal(
    headlineWithoutFindings(runOf({ valid: "unknown" })),
    verdictLabel("unknown"),
  );
});

Deno.test("summary: a node that exits by itself is not listed as a fault", () => {
  const exit = faultOf({ kind: "kill", f: "kill", why: "exit code 1" });
  assert.equal(
    describeConditions(runOf({ faults: [exit] })),
    describeConditions(runOf({})),
  );
});

Deno.test("summary: any other fault is listed once, by the name of its event", () => {
  const slow = faultOf({ kind: "other", f: "slow-node" });
  const conditions = describeConditions(runOf({ faults: [slow, slow] }));
  assert.equal(conditions.match(/slow-node/g)?.length, 1);
});

Deno.test("summary: figures are compared with targets and published results", async (t) => {
  const run = runOf({
    figures: [
      cost(31, [{ challenge: "3d", asked: 30, best: 14.73 }]),
      figure("median-latency", 0),
      figure("max-latency", 96),
    ],
    nodes: Array.from({ length: 25 }, (_, i) => `n${i}`),
  });
  const missed = factsOf(run).map(({ beside }) =>
    beside.map(({ isMissed }) => isMissed)
  );
  assert.deepEqual(missed, [[true], []]);
  await wording.assert(t, [linesOf(run), ...bestOf(run)].join("\n"));
});

Deno.test("summary: many messages get a warning, unless heartbeats explain them", () => {
  const warnings = (value: number, perSecond: number): number => {
    const operations = Array.from({ length: perSecond }, () => operationOf({}));
    const run = runOf({ figures: [cost(value)], operations, duration: 1000 });
    return factsOf(run)[0].beside.length;
  };
  assert.equal(warnings(3, 10), 0);
  assert.equal(warnings(166.2, 10), 1);
  assert.equal(warnings(37.6, 2), 0);
  assert.equal(warnings(37.6, 100), 1);
});

Deno.test("summary: the latency names the operations that it covers", async (t) => {
  const figures = [figure("median-latency", 0), figure("max-latency", 0)];
  const [all, some] = (["ok", "info"] as const).map((type) =>
    linesOf(runOf({
      figures,
      operations: [operationOf({}), operationOf({ type })],
    }))
  );
  assert.notEqual(all, some);
  await wording.assert(t, `${all}\n${some}`);
});

Deno.test("summary: there is no propagation time if values were lost", async (t) => {
  const figures = [
    figure("median-stable-latency", 452),
    figure("max-stable-latency", 1510),
  ];
  assert.deepEqual(factsOf(lostValueRun({ figures })), []);
  assert.equal(factsOf(runOf({ figures })).length, 1);
  await wording.assert(t, linesOf(runOf({ figures })));
});

Deno.test("summary: abbreviated tokens are explained", async (t) => {
  assert.equal(explainAbbreviation([7, 12]), undefined);
  await wording.assert(
    t,
    explainAbbreviation([100000123450802]) ?? assert.fail(),
  );
});
