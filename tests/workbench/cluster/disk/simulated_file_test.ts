import assert from "node:assert/strict";
import fc from "fast-check";
import { Random } from "../../../../workbench/cluster/clock/random.ts";
import { SimulatedFile } from "../../../../workbench/cluster/disk/simulated_file.ts";

/** What can be done to a file, byte by byte. */
const deed = fc.oneof(
  fc.record({
    at: fc.integer({ min: 0, max: 12 }),
    bytes: fc.uint8Array({ minLength: 1, maxLength: 5 }),
  }),
  fc.record({ length: fc.integer({ min: 0, max: 12 }) }),
  fc.constant("sync" as const),
);

Deno.test("simulated file: a power cut leaves what was synced and a beginning of the rest, whatever was written over or cut off", () => {
  fc.assert(
    fc.property(fc.array(deed), fc.string(), (deeds, seed) => {
      const file = new SimulatedFile();
      let now: number[] = [];
      /** All that may be found after a power cut. */
      let possible = [now];
      const becomes = (next: number[]) => possible.push(now = next);
      for (const deed of deeds) {
        if (deed === "sync") {
          file.sync();
          possible = [now];
        } else if ("length" in deed) {
          file.resize(deed.length);
          becomes(Array.from({ length: deed.length }, (_, i) => now[i] ?? 0));
        } else {
          file.write(deed.at, deed.bytes);
          for (const [i, byte] of deed.bytes.entries()) {
            const at = deed.at + i;
            const length = Math.max(now.length, at + 1);
            becomes(
              Array.from({ length }, (_, n) => n === at ? byte : now[n] ?? 0),
            );
          }
        }
        assert.deepEqual([...file.bytes], now);
      }
      file.tear(new Random(seed));
      const found = `${file.bytes}`;
      assert.ok(possible.some((it) => `${it}` === found), found);
      assert.equal(file.unsynced, 0);
    }),
    { numRuns: 1000 },
  );
});

Deno.test("simulated file: a sync that has begun does not take what is written meanwhile", () => {
  const lengths = new Set<number>();
  for (let seed = 0; seed < 30; seed++) {
    const file = new SimulatedFile();
    file.write(0, new Uint8Array(3));
    const { steps } = file;
    file.write(3, new Uint8Array(2));
    file.sync(steps);
    file.tear(new Random(`${seed}`));
    lengths.add(file.length);
  }
  assert.deepEqual([...lengths].toSorted(), [3, 4, 5]);
});

Deno.test("simulated file: one that is written over for ever without a sync does not remember it all", () => {
  const file = new SimulatedFile();
  for (let i = 0; i < 10_000; i++) file.write(0, new Uint8Array(10));
  assert.ok(file.unsynced <= 10_000, `${file.unsynced} bytes`);
});
