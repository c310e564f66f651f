/**
 * Seeded random numbers. All randomness in a run derives from one seed. Each
 * component draws from its own stream, so drawing an extra number in one
 * component does not change the numbers that other components receive.
 *
 * @module
 */
import { uniformFloat64 } from "pure-rand/distribution/uniformFloat64";
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plusFromState } from "pure-rand/generator/xoroshiro128plus";

/** A deterministic stream of random numbers. The stream's name is its seed. */
export class Random {
  readonly #generator;

  /**
   * @param name the run's seed, followed by the labels passed to `fork`,
   * separated by slashes
   */
  constructor(readonly name: string) {
    this.#generator = xoroshiro128plusFromState(hash128(name));
  }

  /** Returns an independent stream for a component of the run. */
  fork(label: string): Random {
    return new Random(`${this.name}/${label}`);
  }

  /** Returns a number in [0, 1). */
  float(): number {
    return uniformFloat64(this.#generator);
  }

  /** Returns an integer in [0, bound). */
  integer(bound: number): number {
    return uniformInt(this.#generator, 0, bound - 1);
  }

  chance(probability: number): boolean {
    return probability > 0 && this.float() < probability;
  }

  /** Draws from the exponential distribution with the given mean. */
  exponential(mean: number): number {
    return -mean * Math.log(1 - this.float());
  }

  /**
   * Draws a number between two positive bounds, such that its logarithm is
   * uniformly distributed.
   */
  logUniform(min: number, max: number): number {
    return min * (max / min) ** this.float();
  }

  pick<T>(items: readonly T[]): T {
    return items[this.integer(items.length)];
  }

  shuffle<T>(items: readonly T[]): T[] {
    const result = [...items];
    for (let i = result.length - 1; i > 0; i--) {
      const j = this.integer(i + 1);
      [result[i], result[j]] = [result[j], result[i]];
    }
    return result;
  }
}

/** Generates a seed that is short enough to type. */
export function freshSeed(): string {
  return crypto.getRandomValues(new Uint32Array(1))[0].toString(36);
}

/**
 * Hashes a name to four 32-bit words, using FNV-1a and MurmurHash3's finalizer.
 */
function hash128(name: string): [number, number, number, number] {
  const word = (offset: number): number => {
    let hash = 0x811c9dc5 ^ offset;
    for (let i = 0; i < name.length; i++) {
      hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
    }
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
    return (hash ^ (hash >>> 16)) | 0;
  };
  return [word(0x9e3779b9), word(0x7f4a7c15), word(0x3c6ef372), word(1)];
}
