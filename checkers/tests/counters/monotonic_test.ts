/**
 * Tests the checker of monotonic counters against a brute-force search, and
 * with each form of value.
 */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { checkMonotonic } from "../../checks/counters/monotonic.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { loadWording, tries } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

type Counts = Readonly<Record<string, number>>;
interface Read {
  readonly begin: number;
  readonly end: number;
  readonly counts: Counts;
}

/**
 * Checks whether the reads have an order that respects real time and in which
 * no counter decreases.
 */
function hasValidOrder(reads: readonly Read[], least: Counts = {}): boolean {
  return reads.length === 0 || reads.some((read, i) => {
    const rest = reads.toSpliced(i, 1);
    return rest.every(({ end }) => end > read.begin) &&
      Object.entries(read.counts).every(([key, count]) =>
        count >= (least[key] ?? 0)
      ) &&
      hasValidOrder(rest, { ...least, ...read.counts });
  });
}

Deno.test("monotonic: a history is invalid exactly if no order exists", async () => {
  const count = fc.integer({ min: 0, max: 3 });
  const read = fc.record({
    begin: fc.integer({ min: 0, max: 20 }),
    length: fc.integer({ min: 1, max: 12 }),
    counts: fc.record({ x: count, y: count, z: count }, { requiredKeys: [] }),
  });
  const seen = new Set<unknown>();
  await fc.assert(
    fc.property(fc.array(read, { maxLength: 6 }), (generated) => {
      // The offsets give every event a distinct time.
      const reads = generated.map(({ begin, length, counts }, i) => ({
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
      assert.equal(
        valid,
        reads.length === 0 ? "unknown" : hasValidOrder(reads),
      );
    }),
    { numRuns: tries(2000) },
  );
  assert.deepEqual(seen, new Set([true, false, "unknown"]));
});

const forms: Readonly<Record<string, readonly Event[]>> = {
  "a single counter": [op(0, "read", null, 5), op(1, "read", null, 4)].flat(),
  "the result of an inc": [op(0, "inc", null, 5), op(1, "read", null, 4)]
    .flat(),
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
  "a counter that disappears": [
    ...op(0, "read", null, { x: 5 }),
    ...op(1, "read", null, { x: null }),
  ],
};
for (const [name, events] of Object.entries(forms)) {
  Deno.test(`monotonic: a decrease is detected in ${name}`, () => {
    assert.equal(checkMonotonic(history(...events)).valid, false);
    // If the operations overlap, they can be linearized in another order.
    const eventsOfType = (type: string) =>
      events.filter((event) => event.type === type)
        .map((event, process) => ({ ...event, process }));
    const overlapping = [...eventsOfType("invoke"), ...eventsOfType("ok")];
    assert.equal(checkMonotonic(history(...overlapping)).valid, true);
  });
}

Deno.test("monotonic: strings are not counters", async (t) => {
  const { valid, explanation } = checkMonotonic(
    history(...op(0, "read", null, { x: "5" })),
  );
  assert.equal(valid, "unknown");
  await wording.assert(t, explanation?.[0] ?? "");
});
