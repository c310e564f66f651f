/**
 * The clocks that a traced node sees. All times are in nanoseconds since the
 * start of the run, which a double represents exactly.
 *
 * @module
 */

export const MICROSECOND = 1e3;
export const MILLISECOND = 1e6;
export const SECOND = 1e9;

export const CLOCK = { REALTIME: 0, MONOTONIC: 1 } as const;

/** The clocks that show the date: REALTIME and its COARSE, ALARM and TAI forms. */
const WALL_CLOCKS: ReadonlySet<number> = new Set([0, 5, 8, 11]);

/** The date at the start of a run, which is the same for WebAssembly nodes. */
const EPOCH_SECONDS = Date.UTC(2024, 0, 1) / 1000;
/** The reading of all other clocks at the start of a run. */
const UPTIME_SECONDS = 1000;
/** Reading a clock takes this long, so that a loop that waits for it ends. */
const READ_COST = 200;

export const isWallClock = (clock: number): boolean => WALL_CLOCKS.has(clock);

/** Splits a time into whole seconds and the remaining nanoseconds. */
export function split(time: number): [seconds: number, nanoseconds: number] {
  const seconds = Math.floor(time / SECOND);
  return [seconds, time - seconds * SECOND];
}

export class VirtualClock {
  /** The true time. Within a step, it may run slightly ahead of the cluster. */
  now = 0;
  /** The current error of the wall clock, from `--clock-skew`. */
  skew = 0;

  /**
   * @param offset a constant error of all clocks. Programs seed random number
   * generators with the time, so they rely on machines differing slightly.
   */
  constructor(private readonly offset: number) {}

  /** Reads a clock, which advances the time slightly. */
  read(clock: number): [seconds: number, nanoseconds: number] {
    this.now += READ_COST;
    const [seconds, nanoseconds] = split(this.now + this.#errorOf(clock));
    return [originOf(clock) + seconds, nanoseconds];
  }

  /** Returns the true time at which a clock will show the given reading. */
  timeOf(clock: number, seconds: number, nanoseconds: number): number {
    return (seconds - originOf(clock)) * SECOND + nanoseconds -
      this.#errorOf(clock);
  }

  #errorOf(clock: number): number {
    return isWallClock(clock) ? this.offset + this.skew : this.offset;
  }
}

const originOf = (clock: number): number =>
  isWallClock(clock) ? EPOCH_SECONDS : UPTIME_SECONDS;
