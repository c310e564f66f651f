import assert from "node:assert/strict";
import {
  countFaults,
  faultPeriods,
  meanwhile,
} from "../../checks/run/faults.ts";
import { NEMESIS, type Op } from "../../history/history.ts";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

/** Times depend on how many events earlier tests created. */
const TIMES = /\d+\.000 s/g;

let index = 0;
const fault = (f: string, fault?: number): Op => ({
  index: index++,
  time: index * 1e9,
  type: "info",
  process: NEMESIS,
  f,
  value: null,
  fault,
});

Deno.test("faults: each kind is counted, and custom faults keep their names", async (t) => {
  assert.deepEqual(countFaults([]), []);
  const counts = countFaults([
    fault("start-partition", 0),
    fault("kill", 1),
    fault("stop-partition", 0),
    fault("slow-disk", 2),
    fault("heal-disk", 2),
    fault("start", 1),
    fault("start-partition", 3),
    fault("stop-partition", 3),
    fault("pause", 4),
    fault("resume", 4),
    fault("pause", 5),
    fault("start-one-way", 6),
    fault("stop-one-way", 6),
  ]);
  assert.deepEqual(counts.map((text) => parseInt(text)), [2, 1, 1, 2, 1]);
  await wording.assert(t, counts.join("\n"));
});

Deno.test("faults: a pause of a dead node and a repeated removal are not counted", () => {
  const removal = { node: "n1", asked: "n2" };
  const counts = countFaults([
    { ...fault("kill", 0), value: ["n0"] },
    { ...fault("pause", 1), value: ["n0"] },
    ...[undefined, "info", undefined, "ok"].map((ended) => ({
      ...fault("remove-member", 2),
      value: removal,
      ended,
    })),
  ]);
  assert.deepEqual(counts.map((text) => parseInt(text)), [1, 1]);
});

Deno.test("faults: the cleanup events at the end of a run are not counted", () => {
  const ends = [
    "start",
    "resume",
    "stop-partition",
    "stop-one-way",
    "heal-disk",
  ];
  assert.deepEqual(countFaults(ends.map((f) => fault(f))), []);
});

Deno.test("faults: a one-way partition is described for both ends", async (t) => {
  const periods = faultPeriods([
    { ...fault("start-one-way", 0), value: { n0: ["n2"], n1: ["n2", "n3"] } },
    fault("start-partition", 1),
    fault("stop-one-way", 0),
  ]);
  const texts = ["n1", "n2", "n3"].map((node) =>
    meanwhile(periods, [{ ...fault("read"), time: 0, node }, fault("read")])
  );
  assert.deepEqual(texts.map((text) => text.match(/n\d/g)?.join()), [
    "n1,n2,n3",
    "n2,n0,n1",
    "n3,n1",
  ]);
  await wording.assert(t, texts.join("\n"), [TIMES]);
});

Deno.test("faults: a node is not a member between its removal and its successful addition", async (t) => {
  const request = (f: string, node: string, ended?: string): Op => ({
    ...fault(f, 0),
    value: { node, asked: "n0" },
    ended,
  });
  const history = [
    { ...fault("remove-members", 0), value: ["n1", "n2", "n3"] },
    request("remove-member", "n1"),
    request("remove-member", "n1", "ok"),
    request("remove-member", "n2"),
    request("remove-member", "n2", "fail"),
    request("remove-member", "n3"),
    request("remove-member", "n3", "info"),
    { ...fault("add-members", 0), value: ["n1", "n3"] },
    request("add-member", "n1"),
    request("add-member", "n1", "fail"),
    request("add-member", "n1"),
    request("add-member", "n1", "ok"),
    request("add-member", "n3"),
  ];
  const periods = faultPeriods(history);
  assert.deepEqual(
    periods.map(({ only, begin, end }) => [
      only?.join(),
      history.indexOf(begin),
      end && history.indexOf(end),
    ]),
    [["n1", 1, 11], ["n3", 5, undefined]],
  );
  await wording.assert(t, countFaults(history).join("\n"));
  const ops = ["n1", "n2", "n3"].map((node) => ({ ...history[7], node }));
  await wording.assert(t, meanwhile(periods, ops), [TIMES]);
});

Deno.test("faults: a node that stopped by itself was not killed", async (t) => {
  const why = "n0: its disk is full";
  const history = [
    { ...fault("kill"), time: 1e9, value: ["n0"], why },
    { ...fault("start"), time: 2e9, value: ["n0"] },
  ];
  await wording.assert(t, countFaults(history).join("\n"));
  const read = { ...fault("read"), time: 1.5e9, node: "n0" };
  await wording.assert(t, meanwhile(faultPeriods(history), [read]));
});
