import assert from "node:assert/strict";
import { checkSetFull } from "../../checks/sets/set_full.ts";
import { NEMESIS, type Op } from "../../history/history.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("set: every final read must contain the elements known before recovery", () => {
  const final = { final: true };
  const check = (...reads: number[][]) =>
    checkSetFull(
      history(
        ...op(0, "add", 7),
        ...op(1, "add", 8, 8, "info"),
        ...reads.flatMap((values, process) =>
          op(process, "read", null, values, "ok", final)
        ),
      ),
      { add: "add" },
    );
  assert.equal(check([7], [7]).valid, true);
  const incomplete = check([], [7]);
  assert.deepEqual([
    incomplete.valid,
    incomplete.details?.missing,
    incomplete.details?.lost,
  ], [
    false,
    [7],
    [],
  ]);
  assert.equal(incomplete.asMaelstrom?.valid, true);
  // Maelstrom also checks the last read.
  const lost = check([7], []);
  assert.deepEqual([lost.valid, lost.asMaelstrom, lost.details?.missing], [
    false,
    undefined,
    [],
  ]);
  // An element that first appears in the final reads may still be propagating.
  assert.equal(check([7, 8], [7], [7, 8]).valid, true);
});

Deno.test("set: reads before the final ones may be stale", () => {
  const result = checkSetFull(
    history(
      ...op(0, "add", 7),
      ...op(1, "read", null, []),
      ...op(1, "read", null, [7]),
    ),
    { add: "add" },
  );
  assert.deepEqual([result.valid, result.details?.missing], [true, []]);
});

Deno.test("set: an element that is read before its add is a phantom", () => {
  const result = checkSetFull(
    history(
      ...op(1, "read", null, [7, "x"]),
      ...op(0, "add", 7),
      ...op(1, "read", null, [7]),
    ),
    { add: "add" },
  );
  assert.deepEqual(
    [result.valid, result.asMaelstrom?.valid, result.details?.phantoms],
    [false, true, [7, "x"]],
  );
});

Deno.test("set: stable latency runs from the acknowledgment to the last read that missed the element", () => {
  const result = checkSetFull(
    history(
      ...op(0, "broadcast", 7), // acknowledged at 1 ms
      ...op(1, "read", null, []), // begins at 2 ms
      ...op(1, "read", null, []), // begins at 4 ms
      ...op(1, "read", null, [7]),
    ),
    { add: "broadcast" },
  );
  assert.equal(result.valid, true);
  assert.deepEqual(result.stableLatencies, {
    0: 3,
    0.5: 3,
    0.95: 3,
    0.99: 3,
    1: 3,
  });
});

Deno.test("set: lost, unread and duplicate elements are distinguished", () => {
  const check = (...events: Event[]) =>
    checkSetFull(history(...events), { add: "add" });
  const add = op(0, "add", 7);
  const lost = check(...add, ...op(1, "read", null, []));
  assert.deepEqual([lost.valid, lost.details?.lost], [false, [7]]);
  // The read began before the add was acknowledged, so it may be ordered first.
  const [invoke, ok] = op(1, "read", null, []);
  const never = check(invoke, ...add, ok);
  assert.deepEqual([never.valid, never.details?.neverRead], ["unknown", [7]]);
  const unknown = op(0, "add", 7, 7, "info");
  const fine = check(...unknown, ...op(1, "read", null, []));
  assert.equal(fine.details?.lostCount, 0);
  const twice = check(...add, ...op(1, "read", null, [7, 7]));
  assert.deepEqual([twice.valid, twice.details?.duplicatedCount], [false, 1]);
});

// ------------------------------------------------- explanations of lost values

/** Builds a history with one event per second. */
function atSeconds(
  ...ops: readonly (Pick<Op, "type" | "f" | "value" | "process" | "node">)[]
): Op[] {
  return ops.map((op, i) => ({ ...op, index: i, time: i * 1e9 }));
}

const fault = (f: string, value: unknown, number?: number) =>
  ({ process: NEMESIS, type: "info", f, value, fault: number }) as const;

const added = { process: 0, node: "n0", f: "add", value: 14 } as const;
const readBack = { process: 1, node: "n1", f: "read" } as const;

/**
 * Explains a history in which n0 acknowledges 14 at 1 s and a later read on n1
 * misses it.
 */
function explainLoss(...faults: readonly ReturnType<typeof fault>[]): string {
  const { valid, explanation } = checkSetFull(
    atSeconds(
      { ...added, type: "invoke" },
      { ...added, type: "ok" },
      ...faults,
      { ...readBack, type: "invoke" },
      { ...readBack, type: "ok", value: [] },
    ),
    { add: "add" },
  );
  assert.equal(valid, false);
  return `${explanation}`;
}

Deno.test("set: the explanation of a loss names nodes and times", async (t) => {
  await wording.assert(t, explainLoss());
});

Deno.test("set: the explanation of a loss names concurrent kills and partitions", async (t) => {
  await wording.assert(
    t,
    explainLoss(fault("kill", ["n0", "n2"]), fault("start", null)),
  );
  await wording.assert(
    t,
    explainLoss(fault("start-partition", { n0: ["n1"], n1: ["n0", "n2"] })),
  );
  // The fault affects neither of the two nodes involved.
  await wording.assert(t, explainLoss(fault("pause", ["n2"])));
});

Deno.test("set: the explanation of a loss pairs custom faults by their numbers", async (t) => {
  await wording.assert(
    t,
    explainLoss(fault("slow-node", ["n0"], 0), fault("heal-node", null, 0)),
  );
  await wording.assert(
    t,
    explainLoss(fault("flood", null, 4), fault("slow-node", ["n2"], 5)),
  );
  await wording.assert(t, explainLoss(fault("slow-node", ["n2"], 5)));
  // Every run finishes with end events, even for faults that never began.
  await wording.assert(t, explainLoss(fault("heal-node", null)));
});

Deno.test("set-full: an add that returns a count is identified by its request", async (t) => {
  const events = history(
    ...op(0, "add", 7, 1),
    ...op(0, "add", 8, 1),
    ...op(1, "read", null, [7]),
  );
  const { valid, explanation } = checkSetFull(events, { add: "add" });
  assert.equal(valid, false);
  await wording.assert(t, `${explanation}`);
});
