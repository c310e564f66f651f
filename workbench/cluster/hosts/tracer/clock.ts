/**
 * The clocks that a traced node sees. All times are in nanoseconds since the
 * start of the run, which a double represents exactly.
 *
 * @module
 */

import { START_DATE } from "../../clock/start_date.ts";
import { SharedPage } from "./linux/shared_page.ts";
import { WORD } from "./linux/machine_code.ts";

export const MICROSECOND = 1e3;
export const MILLISECOND = 1e6;
export const SECOND = 1e9;

/** The time that a reading takes, in ns, so that a loop that waits for a clock ends. */
const READ_COST = 200;

export const CLOCK = { REALTIME: 0, MONOTONIC: 1 } as const;

/**
 * The clocks that show the date: REALTIME and its COARSE, ALARM and TAI forms.
 */
const WALL_CLOCKS: ReadonlySet<number> = new Set([0, 5, 8, 11]);

/** The date at the start of a run, in seconds since 1970. */
const EPOCH_SECONDS = START_DATE / 1000;
/** The reading of all other clocks at the start of a run. */
const UPTIME_SECONDS = 1000;

export const isWallClock = (clock: number): boolean => WALL_CLOCKS.has(clock);

/** Returns whether a clock measures the CPU time of a process or a thread. */
export const isCpuClock = (clock: number): boolean =>
  clock < 0 || clock === 2 || clock === 3;

/** Splits a time into whole seconds and the remaining nanoseconds. */
export function split(time: number): [seconds: number, nanoseconds: number] {
  const seconds = Math.floor(time / SECOND);
  return [seconds, time - seconds * SECOND];
}

export class VirtualClock {
  /** The page that holds the time, which programs read and advance directly. */
  readonly page: SharedPage = new SharedPage();
  #skew = 0;

  /**
   * @param offset a constant error of all clocks. Programs seed random number
   * generators with the time, so they rely on machines differing slightly.
   */
  constructor(private readonly offset: number) {
    this.page.block.setWord(
      WORD.OFFSET,
      UPTIME_SECONDS * SECOND + offset,
    );
    this.setReadCost(READ_COST);
    this.setSkew(0);
  }

  /** Sets the current error of the wall clock, from `--clock-skew`. */
  setSkew(skew: number): void {
    this.#skew = skew;
    const [seconds, nanoseconds] = split(this.#errorOf(CLOCK.REALTIME));
    this.page.block.setWord(WORD.WALL_SECONDS, EPOCH_SECONDS + seconds);
    this.page.block.setWord(WORD.WALL_NANOSECONDS, nanoseconds);
  }

  /** Sets the time by which each reading advances the clock. */
  setReadCost(cost: number): void {
    this.page.block.setWord(WORD.COST, cost);
  }

  /** The true time. Within a step, it may run slightly ahead of the cluster. */
  get now(): number {
    return this.page.block.word(WORD.NOW);
  }

  /** Moves the clock forward to a time, unless it has passed that time. */
  advanceTo(time: number): void {
    const { block } = this.page;
    block.setWord(WORD.NOW, Math.max(this.now, time));
    block.setWord(WORD.READS, 0);
  }

  /** Reads a clock, which advances the time slightly. */
  read(clock: number): [seconds: number, nanoseconds: number] {
    const { block } = this.page;
    block.setWord(WORD.NOW, this.now + block.word(WORD.COST));
    const [seconds, nanoseconds] = split(this.now + this.#errorOf(clock));
    return [originOf(clock) + seconds, nanoseconds];
  }

  /** Returns the true time at which a clock will show the given reading. */
  timeOf(clock: number, seconds: number, nanoseconds: number): number {
    return (seconds - originOf(clock)) * SECOND + nanoseconds -
      this.#errorOf(clock);
  }

  #errorOf(clock: number): number {
    return isWallClock(clock) ? this.offset + this.#skew : this.offset;
  }
}

const originOf = (clock: number): number =>
  isWallClock(clock) ? EPOCH_SECONDS : UPTIME_SECONDS;
