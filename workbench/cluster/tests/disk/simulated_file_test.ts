import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { Random } from "@glomers/common/random";
import { rulesOf } from "../../disk/file_systems.ts";
import { SimulatedFile } from "../../disk/simulated_file.ts";
import { tries } from "@glomers/test-support";

/** An arbitrary write, resize or sync. */
const anyAction = fc.oneof(
  fc.record({
    at: fc.integer({ min: 0, max: 12 }),
    bytes: fc.uint8Array({ minLength: 1, maxLength: 5 }),
  }),
  fc.record({ length: fc.integer({ min: 0, max: 12 }) }),
  fc.constant("sync" as const),
);

Deno.test("simulated file: a power failure keeps the synced state and a prefix of later writes and resizes", async () => {
  await fc.assert(
    fc.property(fc.array(anyAction), fc.string(), (actions, seed) => {
      const file = new SimulatedFile();
      let now: number[] = [];
      /** The contents that a power failure may leave. */
      let possible = [now];
      const becomes = (next: number[]) => possible.push(now = next);
      for (const action of actions) {
        if (action === "sync") {
          file.sync();
          possible = [now];
        } else if ("length" in action) {
          file.resize(action.length);
          becomes(Array.from({ length: action.length }, (_, i) => now[i] ?? 0));
        } else {
          file.write(action.at, action.bytes);
          for (const [i, byte] of action.bytes.entries()) {
            const at = action.at + i;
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
      assert.ok(possible.some((content) => `${content}` === found), found);
      assert.equal(file.unsynced, 0);
    }),
    { numRuns: tries(1000) },
  );
});

Deno.test("simulated file: a sync does not cover writes made after it started", () => {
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

Deno.test("simulated file: the undo log stays bounded if a file is overwritten without syncs", () => {
  const file = new SimulatedFile();
  for (let i = 0; i < 10_000; i++) file.write(0, new Uint8Array(10));
  assert.ok(file.unsynced <= 10_000, `${file.unsynced} bytes`);
});

Deno.test("simulated file: a loss names a truncation exactly if it survived", () => {
  for (const fileSystem of [undefined, "ext4", "posix"] as const) {
    const reported = new Set<number | undefined>();
    for (let seed = 0; seed < 100; seed++) {
      const file = new SimulatedFile();
      file.write(0, new Uint8Array(9));
      file.sync();
      file.resize(0);
      file.write(0, new Uint8Array(3));
      const loss = file.tear(new Random(`${seed}`), rulesOf({ fileSystem }));
      if (loss === undefined) continue;
      assert.equal(loss.truncatedTo, file.length < 9 ? 0 : undefined);
      reported.add(loss.truncatedTo);
    }
    assert.equal(reported.size, 2);
  }
});
