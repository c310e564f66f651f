/**
 * Seeded randomness, which makes tests repeatable.
 *
 * @module
 */

const MODULUS = 2 ** 31 - 1;

/** The Park-Miller generator. */
export class Random {
  #state: number;

  constructor(seed: number) {
    this.#state = (seed + 1) * 1_234_567_891 % MODULUS;
  }

  /** Returns a number between 0 and 1. */
  float(): number {
    this.#state = this.#state * 48_271 % MODULUS;
    return this.#state / MODULUS;
  }

  integer(below: number): number {
    return Math.floor(this.float() * below);
  }

  pick<T>(items: readonly T[]): T {
    return items[this.integer(items.length)];
  }
}
