/**
 * Simulates the clock of one machine. Real clocks drift by about a second per
 * day and jump when an operator or NTP sets them. The simulated clocks
 * exaggerate both effects.
 *
 * @module
 */
import { Random } from "@glomers/common/random";

/** A machine's local clock. */
export interface Clock {
  /**
   * Converts a true (simulation) time to this machine's local time. Successive
   * calls must not pass decreasing times.
   */
  at(time: number): number;
  /**
   * Returns how much true time passes before a timer fires, if the timer is set
   * at true time `time` for `ms` milliseconds of local time.
   */
  delay(ms: number, time: number): number;
}

/** A clock that is set forward or backward at scheduled times. */
export class AdjustedClock implements Clock {
  /**
   * @param jumps the adjustments, in chronological order
   * @param clock the underlying clock, which defaults to the true time
   */
  constructor(
    private readonly jumps: readonly {
      readonly at: number;
      readonly by: number;
    }[],
    private readonly clock?: Clock,
  ) {}

  at(time: number): number {
    return this.jumps.reduce(
      (localTime, { at, by }) => at <= time ? localTime + by : localTime,
      this.clock?.at(time) ?? time,
    );
  }

  delay(ms: number, time: number): number {
    return this.jumps.reduce(
      (delay, { at, by }) =>
        at > time && at < time + delay
          ? Math.max(at - time, delay - by)
          : delay,
      this.clock?.delay(ms, time) ?? ms,
    );
  }
}

/** The maximum drift, as a fraction of the elapsed time. */
const MAX_DRIFT = 0.01;
/** Mean time between jumps, in ms. */
const JUMP_INTERVAL = 5000;

/**
 * A clock that drifts and randomly jumps forward or backward by up to `maxJump`
 * ms. Timers follow this clock, so a timer that spans a jump fires early or
 * late by the size of the jump.
 */
class SkewedClock implements Clock {
  #rate = 1;
  /** The local time at the true time `#since`. */
  #localTime: number;
  #since = 0;
  #nextJump: number;
  #jump = 0;

  /** @param maxJump the size of the largest jump, in ms */
  constructor(
    private readonly random: Random,
    private readonly maxJump: number,
  ) {
    this.#localTime = random.float() * maxJump;
    this.#nextJump = 0;
    this.#plan(0);
  }

  #plan(time: number): void {
    this.#since = time;
    this.#rate = 1 + (2 * this.random.float() - 1) * MAX_DRIFT;
    this.#nextJump = time + this.random.exponential(JUMP_INTERVAL);
    this.#jump = (2 * this.random.float() - 1) * this.maxJump;
  }

  at(time: number): number {
    while (time >= this.#nextJump) {
      const jumpAt = this.#nextJump;
      this.#localTime += (jumpAt - this.#since) * this.#rate + this.#jump;
      this.#plan(jumpAt);
    }
    return this.#localTime + (time - this.#since) * this.#rate;
  }

  /** Returns the jumps from the current reading up to a time. */
  *jumpsUntil(end: number): Generator<{ at: number; by: number }> {
    while (this.#nextJump <= end) {
      yield { at: this.#nextJump, by: this.#jump };
      this.at(this.#nextJump);
    }
  }

  delay(ms: number, time: number): number {
    this.at(time);
    const delay = ms / this.#rate;
    const untilJump = this.#nextJump - time;
    // Consider only the next jump, because a timer rarely spans two jumps.
    return delay <= untilJump ? delay : Math.max(untilJump, delay - this.#jump);
  }
}

/** The faults of a machine's clock. */
export interface ClockOptions {
  /** The size of the largest random jump, in ms. @default 0 */
  readonly clockSkewMs?: number;
  /**
   * The clock jumps that the user scheduled in a fault script, in chronological
   * order. @default none
   */
  readonly jumps?: readonly { readonly at: number; readonly by: number }[];
}

/** The clock draws its jumps when it is read, so they must not depend on that time. */
const skewedClock = ({ name }: Random, maxJump: number): SkewedClock =>
  new SkewedClock(new Random(name).fork("clock"), maxJump);

/**
 * Returns the random jumps of a node's clock up to a time in ms. The first is the
 * offset with which the clock starts.
 */
export function randomJumpsOf(
  { seed, clockSkewMs }: { seed: string; clockSkewMs: number },
  node: string,
  end: number,
): { at: number; by: number }[] {
  const clock = skewedClock(new Random(seed).fork(node), clockSkewMs);
  return [{ at: 0, by: clock.at(0) }, ...clock.jumpsUntil(end)];
}

/**
 * Creates a faulty clock, or returns undefined if the options specify no
 * faults.
 */
export function createFaultyClock(
  random: Random,
  { clockSkewMs = 0, jumps = [] }: ClockOptions,
): Clock | undefined {
  const skewed = clockSkewMs > 0 ? skewedClock(random, clockSkewMs) : undefined;
  return jumps.length > 0 ? new AdjustedClock(jumps, skewed) : skewed;
}
