/** Counters that only grow, against the definition and in all their forms. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { checkMonotonic } from "../../../checkers/counters/monotonic.ts";
import { type Event, history, op } from "../../support/history.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

type Counts = Readonly<Record<string, number>>;
interface Read {
  readonly begin: number;
  readonly end: number;
  readonly counts: Counts;
}

/** Whether some order keeps real time, in which nothing gets smaller. */
function fits(reads: readonly Read[], least: Counts = {}): boolean {
  return reads.length === 0 || reads.some((read, i) => {
    const rest = reads.toSpliced(i, 1);
    return rest.every(({ end }) => end > read.begin) &&
      Object.entries(read.counts).every(([key, it]) =>
        it >= (least[key] ?? 0)
      ) &&
      fits(rest, { ...least, ...read.counts });
  });
}

Deno.test("monotonic: a history is invalid exactly if no order exists", () => {
  const count = fc.integer({ min: 0, max: 3 });
  const read = fc.record({
    begin: fc.integer({ min: 0, max: 20 }),
    length: fc.integer({ min: 1, max: 12 }),
    counts: fc.record({ x: count, y: count, z: count }, { requiredKeys: [] }),
  });
  const seen = new Set<unknown>();
  fc.assert(
    fc.property(fc.array(read, { maxLength: 6 }), (all) => {
      // No two events are at the same moment.
      const reads = all.map(({ begin, length, counts }, i) => ({
        begin: begin + i / 100,
        end: begin + length + i / 100 + 0.5,
        counts: { ...counts, always: 1 },
      }));
      const events = reads.flatMap(({ begin, end, counts }, process) => [
        { time: begin, process, type: "invoke" as const, f: "read" },
        { time: end, process, type: "ok" as const, f: "read", value: counts },
      ]).sort((a, b) => a.time - b.time);
      const { valid } = checkMonotonic(history(...events));
      seen.add(valid);
      assert.equal(valid, reads.length === 0 ? "unknown" : fits(reads));
    }),
    { seed: 7, numRuns: 2000 },
  );
  assert.deepEqual(seen, new Set([true, false, "unknown"]));
});

const forms: Readonly<Record<string, readonly Event[]>> = {
  "a single counter": [op(0, "read", null, 5), op(1, "read", null, 4)].flat(),
  "what an inc made": [op(0, "inc", null, 5), op(1, "read", null, 4)].flat(),
  "pairs with a key": [
    ...op(0, "read", ["x", null], ["x", 5]),
    ...op(1, "read", ["x", null], ["x", 4]),
  ],
  "lists of pairs": [
    ...op(0, "read", null, [["x", 5], ["y", 1]]),
    ...op(1, "inc", "x", 5),
    ...op(1, "read", null, [["x", 4], ["y", 1]]),
  ],
  "large numbers": [
    ...op(0, "read", null, { x: 2n ** 60n + 1n }),
    ...op(1, "read", null, { x: 2n ** 60n }),
  ],
  "a counter that is gone": [
    ...op(0, "read", null, { x: 5 }),
    ...op(1, "read", null, { x: null }),
  ],
};
for (const [name, events] of Object.entries(forms)) {
  Deno.test(`monotonic: ${name} must not get smaller`, () => {
    assert.equal(checkMonotonic(history(...events)).valid, false);
    // If all of them overlap, they may come in another order.
    const of = (type: string) =>
      events.filter((it) => it.type === type)
        .map((it, process) => ({ ...it, process }));
    const overlapping = [...of("invoke"), ...of("ok")];
    assert.equal(checkMonotonic(history(...overlapping)).valid, true);
  });
}

Deno.test("monotonic: strings are not counters", (t) => {
  const { valid, explanation } = checkMonotonic(
    history(...op(0, "read", null, { x: "5" })),
  );
  assert.equal(valid, "unknown");
  wording.assert(t, explanation?.[0] ?? "");
});
