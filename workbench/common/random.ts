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

/** The four 32-bit words of a generator's state. */
type State = [number, number, number, number];

/** A deterministic stream of random numbers. The stream's name is its seed. */
export class Random {
  #generator;
  readonly #state: State;

  /**
   * @param name the run's seed, followed by the labels passed to `fork`,
   * separated by slashes
   */
  constructor(readonly name: string) {
    this.#state = hash128(name);
    this.#generator = xoroshiro128plusFromState(this.#state);
  }

  /** Continues with one of many independent streams of the same name. */
  protected switchTo(stream: number): void {
    const [a, b, c, d] = this.#state;
    const offset = scramble(stream);
    this.#generator = xoroshiro128plusFromState([
      scramble(a ^ offset),
      scramble(b + offset),
      scramble(c ^ offset),
      scramble(d + offset),
    ]);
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

/** Mixes the bits of a 32-bit word with MurmurHash3's finalizer. */
function scramble(word: number): number {
  let hash = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** Hashes a name with FNV-1a. */
function hash128(name: string): State {
  const word = (offset: number): number => {
    let hash = 0x811c9dc5 ^ offset;
    for (let i = 0; i < name.length; i++) {
      hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
    }
    return scramble(hash);
  };
  return [word(0x9e3779b9), word(0x7f4a7c15), word(0x3c6ef372), word(1)];
}
