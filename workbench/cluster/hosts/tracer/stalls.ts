/**
 * Decides when a thread is descheduled for a while, as a real kernel would do.
 * Computation takes no virtual time, so without stalls each request would
 * finish before the next one arrived, and races between threads would be
 * hidden.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { isWallClock, MILLISECOND } from "./clock.ts";
import { SYS } from "./linux/syscalls.ts";
import { type Thread } from "./thread.ts";

/** The probabilities of a stall, of which each incarnation draws one. */
const PROBABILITIES = [0.02, 0.1, 0.3];
const SHORTEST = 0.2 * MILLISECOND;
const LONGEST = 10 * MILLISECOND;
/** The largest share of a node's time in which a thread is stalled. */
const MAX_SHARE = 0.2;

export class Stalls {
  readonly #probability: number;
  /**
   * The time before which no stall begins, so that stalls cannot overload a
   * node.
   */
  quietUntil = 0;
  /** The number of this step's calls before the next stall, once it is drawn. */
  #callsLeft: number | undefined;

  /** @param stepRandom returns the stream of the current step */
  constructor(random: Random, private readonly stepRandom: () => Random) {
    this.#probability = random.pick(PROBABILITIES);
  }

  beginStep(): void {
    this.#callsLeft = undefined;
  }

  /** The number of calls after `quietUntil` that precede the next stall. */
  get callsLeft(): number {
    if (this.#callsLeft === undefined) {
      const random = this.stepRandom();
      this.#callsLeft = 0;
      while (!random.chance(this.#probability)) this.#callsLeft++;
    }
    return this.#callsLeft;
  }

  /** Records that some of those calls have been made. */
  count(calls: number): void {
    this.#callsLeft = this.callsLeft - calls;
  }

  /** Returns how long a thread stalls before its current call, in ns. */
  draw(thread: Thread, now: number): number {
    const mayStall = now >= this.quietUntil &&
      thread.process.threads.length > 1 && isApplicationCall(thread);
    if (!mayStall) return 0;
    this.count(1);
    if (this.callsLeft >= 0) return 0;
    this.#callsLeft = undefined;
    const duration = this.stepRandom().logUniform(SHORTEST, LONGEST);
    this.quietUntil = now + duration / MAX_SHARE;
    return Math.round(duration);
  }
}

/**
 * Returns whether a call typically comes from a request handler. The calls that
 * runtimes make internally are numerous, and stalling them reveals little.
 */
function isApplicationCall(thread: Thread): boolean {
  switch (thread.call) {
    case SYS.write:
    case SYS.writev:
    case SYS.gettimeofday:
      return true;
    case SYS.clock_gettime:
      return isWallClock(thread.intArgument(0));
    default:
      return false;
  }
}
