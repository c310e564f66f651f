import assert from "node:assert/strict";
import { plain } from "../../../checkers/findings/sentence.ts";
import { slowestStory } from "../../../viewer/causes/slowest.ts";
import {
  bestOf,
  factsOf,
  termsOf,
  verdictOf,
} from "../../../viewer/report/summary.ts";
import { runOf } from "../diagram/runs.ts";
import { longWords } from "../../../viewer/ring/token_text.ts";
import { told } from "../lost_value_run.ts";

Deno.test("verdict: lost values are counted, and what was asked of the cluster is told", () => {
  const settings = [
    { name: "rate", value: "10" },
    { name: "latency", value: "20" },
  ];
  assert.equal(verdictOf(told()), "1 number got lost");
  assert.equal(verdictOf(runOf({})), "It holds");
  assert.equal(verdictOf(runOf({ valid: "unknown" })), "Nobody can tell");
  assert.equal(
    termsOf(told({ settings })),
    "3 nodes, 10 requests a second, a message takes 20 ms, links are cut",
  );
  assert.equal(
    termsOf(told({ settings: [{ name: "p-loss", value: "0.05" }] })),
    "3 nodes, links are cut, 5 messages in 100 get lost",
  );
});

Deno.test("verdict: figures stand beside what is asked for, and what others reached", () => {
  const figures = [
    {
      name: "messages between servers",
      value: 31,
      unit: "msgs/op",
      beside: [{ challenge: "3d", asked: 30, best: 14.73 }],
    },
    { name: "median latency", value: 0, unit: "ms", beside: [] },
    { name: "highest latency", value: 96, unit: "ms", beside: [] },
  ];
  const [cost, latency] = factsOf({ figures });
  assert.equal(cost.text, "31 messages a request");
  assert.deepEqual(cost.beside, [
    { text: "3d allows 30, missed", isMissed: true },
  ]);
  assert.equal(
    latency.text,
    "Half the requests were answered at once, the slowest after 96 ms",
  );
  assert.deepEqual(bestOf({ figures }), [
    "The best known of 3d reached 14.7 messages",
  ]);
});

Deno.test("verdict: far more messages than nodes are a warning, with its reason", () => {
  const beside = (value: number, workload = "broadcast") => {
    const name = "messages between servers";
    const figures = [{ name, value, unit: "msgs/op", beside: [] }];
    const nodes = ["n0", "n1", "n2", "n3", "n4"];
    return factsOf({ figures, nodes, workload })[0].beside;
  };
  assert.deepEqual(beside(3), []);
  assert.deepEqual(beside(166.2), [
    { text: "each value is sent again and again", isMissed: true },
  ]);
  assert.match(beside(166.2, "lin-kv")[0].text, /more than the 5 nodes/);
});

Deno.test("verdict: how late numbers were is said of reads, which is all that is measured", () => {
  const said = (half: number, all: number) => {
    const figures = [["median", half], ["longest", all]] as const;
    const [fact] = factsOf({
      figures: figures.map(([name, value]) => ({
        name: `${name} until stable`,
        value,
        unit: "ms",
        beside: [],
      })),
    });
    return fact.text;
  };
  assert.equal(said(0, 0), "No number was late for a read");
  assert.equal(
    said(0, 1510),
    "Half the numbers reached all readers without delay, the slowest after 1.51 s",
  );
  assert.equal(
    said(452, 799),
    "Half the numbers reached all readers within 452 ms, the slowest after 799 ms",
  );
});

Deno.test("tokens: where values are long, it is said what their ends are", () => {
  assert.equal(longWords([7, 12]), undefined);
  assert.equal(
    longWords([100000123450802]),
    "…0802 stands for 100000123450802",
  );
});

Deno.test("slowest: a run without findings is told by the value that took longest", () => {
  const run = told();
  const held = {
    ...run,
    valid: true as const,
    operations: run.operations.map((it) =>
      it.f === "read" ? { ...it, result: [7] } : it
    ),
    messages: runOf({
      rows: [
        { from: "c0", to: "n0", sent: 100, ended: 100, body: { message: 7 } },
        { from: "n0", to: "n1", sent: 100, ended: 120, body: { message: 7 } },
        { from: "n1", to: "n2", sent: 700, ended: 720, body: { message: 7 } },
      ],
    }).messages,
  };
  const story = slowestStory(held);
  assert.equal(plain(story?.headline ?? []), "7 took longest");
  assert.deepEqual(story?.steps.map(({ at, text }) => `${at} ${plain(text)}`), [
    "100 A client gives 7 to n0.",
    "120 n1 has it.",
    "720 n2 has it, too: everyone does.",
  ]);
  assert.equal(slowestStory(runOf({ workload: "kafka" })), undefined);
});
