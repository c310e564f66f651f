import assert from "node:assert/strict";
import {
  ReplicatedLogInvariant,
  type RevealedLog,
} from "../../../../state/invariants/blocks/replicated_log.ts";
import {
  type RevealedMachine,
  StateMachineInvariant,
} from "../../../../state/invariants/blocks/state_machine.ts";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

/** Creates a copy that has applied these entries, in segments of two. */
function copy(entries: readonly unknown[], isReady = true): RevealedLog {
  const unsaved = new Map<number, unknown[]>();
  for (const [i, entry] of entries.entries()) {
    unsaved.getOrInsert(Math.floor(i / 2), []).push(entry);
  }
  return { name: "log", log: { length: entries.length, isReady }, unsaved };
}

Deno.test("replicated log invariant: a slot that two nodes apply differently is reported", async (t) => {
  const invariant = new ReplicatedLogInvariant();
  invariant.revealed("n0", copy([["a"], ["b"], ["c"], ["d"]]));
  invariant.revealed("n1", copy([["a"], ["b"], ["c"]]));
  invariant.revealed("n2", copy([["a"], ["b"], ["c"], []]));
  invariant.revealed("n2", { ...copy([["x"]]), name: "another log" });
  assert.equal(invariant.check("n0"), undefined);
  assert.equal(invariant.check("n1"), undefined);
  await wording.assert(t, invariant.check("n2"));
});

Deno.test("replicated log invariant: a node that serves clients before catching up is reported", async (t) => {
  const invariant = new ReplicatedLogInvariant();
  invariant.revealed("n0", copy(["a", "b", "c"]));
  assert.equal(invariant.check("n0"), undefined);
  invariant.killed("n0");
  invariant.revealed("n0", copy(["a", "b"], false));
  assert.equal(invariant.check("n0"), undefined);
  invariant.revealed("n1", copy(["a", "b", "c"]));
  assert.equal(invariant.check("n1"), undefined);
  invariant.revealed("n2", copy(["a", "b"]));
  await wording.assert(t, invariant.check("n2"));
});

Deno.test("replicated log invariant: a copy that shrinks is reported", async (t) => {
  const invariant = new ReplicatedLogInvariant();
  const log = { length: 3, isReady: true };
  invariant.revealed("n0", { name: "log", log, unsaved: new Map() });
  assert.equal(invariant.check("n0"), undefined);
  log.length = 2;
  await wording.assert(t, invariant.check("n0"));
});

Deno.test("state machine invariant: a batch applied after a later batch of its lane is reported", async (t) => {
  const invariant = new StateMachineInvariant();
  const machine = { position: 1 };
  const lanes = new Map([["n1/0", 7], ["n1/1", 8]]);
  invariant.revealed("n0", { machine, lanes });
  assert.equal(invariant.check("n0"), undefined);
  lanes.set("n1/0", 5);
  machine.position++;
  await wording.assert(t, invariant.check("n0"));
});

Deno.test("state machine invariant: copies at the same position must have applied the same batches", async (t) => {
  const invariant = new StateMachineInvariant();
  const at = (position: number, ...lanes: [string, number][]) => {
    const state: RevealedMachine = {
      machine: { position },
      lanes: new Map(lanes),
    };
    return state;
  };
  invariant.revealed("n0", at(2, ["n0/0", 2 ** 52], ["n1/0", 3]));
  invariant.revealed("n1", at(2, ["n1/0", 3], ["n0/0", 2 ** 52]));
  invariant.revealed("n2", at(2, ["n1/0", 3]));
  assert.equal(invariant.check("n0"), undefined);
  assert.equal(invariant.check("n1"), undefined);
  await wording.assert(t, invariant.check("n2"));
});

Deno.test("replicated log invariant: a node that lags far behind is still compared with the others", () => {
  const invariant = new ReplicatedLogInvariant();
  const entries = Array.from({ length: 100 }, (_, slot) => [slot]);
  invariant.revealed("n0", copy(entries));
  invariant.revealed("n1", copy(entries.slice(0, 3)));
  invariant.revealed("n2", copy(entries.slice(0, 6).with(5, [-1])));
  assert.equal(invariant.check("n0"), undefined);
  assert.equal(invariant.check("n1"), undefined);
  assert.notEqual(invariant.check("n2"), undefined);
});
