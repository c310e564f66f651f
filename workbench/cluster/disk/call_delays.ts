/**
 * Lets time pass after the calls that change a disk. A kill happens at an
 * instant of virtual time, so it could not otherwise separate two calls.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";

/** The duration of a delayed call, in ms. */
const DELAY = 0.2;
/** The period in which calls count as one burst, in ms. */
const BURST = 100;
/** The number of calls at the start of a burst that are always delayed. */
const ALWAYS_DELAYED = 8;

export class CallDelays {
  #burstEnd = 0;
  #calls = 0;

  constructor(private readonly random: Random) {}

  /**
   * Draws the duration of a call, in ms. Delays become rarer during a burst, so
   * that a node with thousands of small writes does not miss its deadlines.
   */
  draw(now: number): number {
    if (now >= this.#burstEnd) {
      this.#burstEnd = now + BURST;
      this.#calls = 0;
    }
    return this.random.chance(ALWAYS_DELAYED / ++this.#calls) ? DELAY : 0;
  }
}
