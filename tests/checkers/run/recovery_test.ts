import assert from "node:assert/strict";
import { type History, NEMESIS, type Op } from "../../../checkers/history.ts";
import { checkRecovery } from "../../../checkers/run/recovery.ts";
import { anomalyTypes } from "../../../checkers/result.ts";
import { plain } from "../../../checkers/findings/sentence.ts";
import uniqueIds from "../../../unique_ids.ts";
import { ErrorCode, type Program, RpcError } from "../../../lib/maelstrom.ts";
import { parseRun } from "../../../workbench/run/run_flags.ts";
import { simulate } from "../../../workbench/run/run.ts";
import { notesOf } from "../../../workbench/store/test_result.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

type Step = Partial<Op> & { readonly at: number };

/** An event that says when it was, in s. */
const history = (...steps: readonly Step[]): History =>
  steps.map(({ at, ...op }, index) => ({
    index,
    time: at * 1e9,
    type: "info",
    process: NEMESIS,
    f: "kill",
    ...op,
  }));

const kill = { at: 1, value: ["n1"], fault: 0 };
const start = { at: 2, f: "start", fault: 0 };

/** A request to n1 that ends 10 ms after it began. */
function asked(at: number, f: string, error?: number): Step[] {
  const op = { process: 1, node: "n1", f };
  return [
    { ...op, at, type: "invoke" },
    error === undefined
      ? { ...op, at: at + 0.01, type: "ok" }
      : { ...op, at: at + 0.01, type: "fail", error: [error, "no"] },
  ];
}
const { temporarilyUnavailable: no, keyDoesNotExist, txnConflict } = ErrorCode;

const typesIn = (steps: readonly Step[], within = 5) =>
  anomalyTypes(checkRecovery(history(...steps), within));

Deno.test("recovery: who serves nothing after the last fault is stuck, each kind of request by itself", () => {
  const steps = [kill, start, ...asked(3, "read"), ...asked(4, "send", no)];
  assert.deepEqual(typesIn([...steps, ...asked(8, "send", no)]), ["stuck"]);
  assert.deepEqual(typesIn([...steps, ...asked(6, "send")]), []);
});

Deno.test("recovery: nobody is blamed who had less time than was asked for", () => {
  const refused = [...asked(3, "send", no), ...asked(6.9, "send", no)];
  assert.deepEqual(typesIn([kill, start, ...refused]), []);
  assert.deepEqual(typesIn([kill, start, ...refused], 4), ["stuck"]);
  const again = { ...kill, at: 8, fault: 1 };
  const late = asked(9, "send", no);
  assert.deepEqual(typesIn([kill, start, ...refused, ...late, again]), []);
});

Deno.test("recovery: late is not stuck, and who was asked late is not late", () => {
  const refused = asked(3, "send", no);
  const late = [kill, start, ...refused, ...asked(9, "send")];
  assert.deepEqual(typesIn(late), ["late-recovery"]);
  assert.deepEqual(typesIn([kill, start, ...asked(9, "send")]), []);
});

Deno.test("recovery: to say no for a reason is to be at work", () => {
  for (const reason of [keyDoesNotExist, txnConflict]) {
    const steps = [...asked(3, "cas", reason), ...asked(9, "cas", reason)];
    assert.deepEqual(typesIn([kill, start, ...steps]), []);
  }
});

Deno.test("recovery: without faults the first request counts, and a node that ends itself is no fault", () => {
  const refused = [...asked(3, "send", no), ...asked(9, "send", no)];
  assert.deepEqual(typesIn(refused), ["stuck"]);
  assert.deepEqual(typesIn(refused, 7), []);
  assert.deepEqual(typesIn([...refused, { ...kill, at: 10, why: "a bug" }]), [
    "stuck",
  ]);
});

Deno.test("recovery: the finding names the nodes, and the note says when the last fault ended", (t) => {
  const steps = [
    ...asked(0, "send"),
    kill,
    start,
    ...asked(3, "send", no),
    ...asked(13, "send", no),
  ];
  const { findings: [finding] = [] } = checkRecovery(
    history(...steps),
    5,
  );
  wording.assert(t, plain(finding.headline));
  assert.deepEqual(finding.steps.map(({ operation }) => operation), [3, 4, 7]);
  const { valid, notes } = checkRecovery(history(...steps), undefined);
  assert.equal(valid, true);
  wording.assert(t, notes?.join("\n"));
});

/** Nodes that give out ids until they are killed, and never again. */
function stuck(): Program {
  const lives = new Map<string, string>();
  return (node) =>
    node.serve("unique-ids", {
      generate() {
        const { id, incarnation } = node;
        if (lives.getOrInsert(id, incarnation) === incarnation) {
          return { type: "generate_ok", id: node.random() };
        }
        throw new RpcError(no, "not yet");
      },
    });
}

const run = (program: Program, flags: string) =>
  simulate(
    parseRun([
      "--program",
      "-",
      "-w",
      "unique-ids",
      "--node-count",
      "3",
      "--rate",
      "20",
      "--nemesis",
      "kill",
      "--nemesis-interval",
      "1",
      "--seed",
      "recovery",
      ...flags.split(" "),
    ]),
    program,
  );

Deno.test("recovery: --recovers-within fails nodes that refuse everything after a kill, and no others", async () => {
  const flags = "--time-limit 8 --recovers-within 2";
  const { valid, workload, asMaelstrom } = await run(
    stuck(),
    `${flags} --as-maelstrom`,
  );
  assert.equal(valid, false);
  assert.deepEqual(anomalyTypes(workload), ["stuck"]);
  assert.equal(asMaelstrom?.valid, true);
  assert.equal((await run(uniqueIds, flags)).valid, true);
});

Deno.test("recovery: without the flag a stuck node gets a note", async (t) => {
  const flags = "--time-limit 20 --keep-faults 0-3";
  const result = await run(stuck(), flags);
  assert.equal(result.valid, true);
  wording.assert(t, notesOf(result).join("\n"));
  assert.deepEqual(notesOf(await run(uniqueIds, flags)), []);
});
