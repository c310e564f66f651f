/**
 * A pool of keys in which some keys are picked much more often than others, and
 * each key accepts a limited number of writes.
 *
 * @module
 */
import { number, type Values } from "@glomers/flags";
import { type Random } from "@glomers/common/random";
import { type WorkloadOptions } from "../workload.ts";
import { FIRST_PROBE_VALUE, isProbing } from "./probing.ts";

/** The keys in use. Each is replaced by a new key after `maxWrites` writes. */
export class KeyPool {
  readonly #keys: { key: number; writes: number }[];
  #next: number;

  /** @param nextValue the first value, if values are unique across keys */
  constructor(
    private readonly random: Random,
    count: number,
    private readonly maxWrites: number,
    private nextValue?: number,
  ) {
    this.#keys = Array.from(
      { length: count },
      (_, key) => ({ key, writes: 0 }),
    );
    this.#next = count;
  }

  /** Returns the most recently created keys, including retired ones. */
  latest(count: number): number[] {
    const length = Math.min(count, this.#next);
    return Array.from({ length }, (_, i) => this.#next - length + i);
  }

  /**
   * Picks a random key. Each key in the pool is twice as likely to be picked as
   * the previous key.
   */
  pick(): number {
    return this.#keys[this.#draw()].key;
  }

  /** Picks a key and returns it with its next unused value. */
  write(): { key: number; value: number } {
    for (;;) {
      const i = this.#draw();
      const entry = this.#keys[i];
      if (entry.writes < this.maxWrites) {
        entry.writes++;
        const value = this.nextValue === undefined
          ? entry.writes
          : this.nextValue++;
        return { key: entry.key, value };
      }
      // Retire a key that has reached its write limit only when it is next
      // picked for a write, so that clients can still read its last value until
      // then.
      this.#keys[i] = { key: this.#next++, writes: 0 };
    }
  }

  #draw(): number {
    const count = this.#keys.length;
    // Pick only among the last 50 keys, because the probabilities of the
    // earlier keys are too small for floating-point precision.
    const likely = Math.min(count, 50);
    const x = 1 + this.random.float() * (2 ** likely - 1);
    return count - likely + Math.min(likely - 1, Math.floor(Math.log2(x)));
  }
}

export const keyFlags = {
  "key-count": number("count", {
    value: "N",
    help: "number of keys in use at a time",
    default: 10,
    anywhere: true,
  }),
  "max-writes-per-key": number("count", {
    value: "N",
    help: "number of writes after which a key is replaced by a new key",
    default: 16,
    anywhere: true,
  }),
};

/** The values of {@linkcode keyFlags} among which `fuzz` chooses. */
export const keyVariations = {
  keyCount: [1, 2, 4, 10],
  maxWritesPerKey: [1, 4, 16, 64],
};

/** Creates the key pool that a run's flags specify. */
export function keyPool(
  options: WorkloadOptions<Values<typeof keyFlags>>,
): KeyPool {
  const { random, own } = options;
  const firstValue = isProbing(options) ? FIRST_PROBE_VALUE : undefined;
  return new KeyPool(random, own.keyCount, own.maxWritesPerKey, firstValue);
}
