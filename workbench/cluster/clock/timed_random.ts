/**
 * Random numbers that depend on the virtual time. In an ordinary stream, one
 * extra draw changes all later numbers, so removing a request from a failing
 * run changes every later timeout and latency. This stream begins again in each
 * millisecond, so the rest of the run stays the same.
 *
 * @module
 */
import { Random } from "@glomers/common/random";

export class TimedRandom extends Random {
  #millisecond = NaN;

  /** @param now returns the virtual time, in ms */
  constructor(name: string, private readonly now: () => number) {
    super(name);
  }

  override fork(label: string): Random {
    return new TimedRandom(`${this.name}/${label}`, this.now);
  }

  override float(): number {
    this.#catchUp();
    return super.float();
  }

  override integer(bound: number): number {
    this.#catchUp();
    return super.integer(bound);
  }

  #catchUp(): void {
    const millisecond = Math.floor(this.now());
    if (millisecond === this.#millisecond) return;
    this.#millisecond = millisecond;
    this.switchTo(millisecond);
  }
}

/** Returns the source of the random choices of a run's nodes and network. */
export function environmentRandom(
  { seed, timedRandomness }: { seed: string; timedRandomness?: boolean },
  now: () => number,
): Random {
  return timedRandomness ? new TimedRandom(seed, now) : new Random(seed);
}
