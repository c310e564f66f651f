/**
 * Indexes the operations of a search by time. Each completion is one level of
 * the search.
 *
 * @module
 */
import { has } from "./bits.ts";
import { type DraftConfiguration } from "./configurations.ts";
import { type Interval } from "../model.ts";
import { type Transitions } from "./transitions.ts";
import { spendTime } from "../../../history/util/deadline.ts";

/**
 * The maximum number of running operations, summed over all levels. Larger
 * histories are not searched.
 */
const MAX_RUNNING = 50_000_000;

/**
 * The invocation and completion times of operations, and their positions in the
 * bit sets that record which operations have been linearized. An interval is
 * one execution of an operation, from invocation to completion.
 */
export class Timeline {
  /** The operation ID of each interval. */
  readonly operations: Int32Array;
  readonly isRead: Uint8Array;
  readonly begins: Float64Array;
  /** The completion times, which are Infinity for indeterminate operations. */
  readonly ends: Float64Array;
  /** The completed intervals in order of completion, one per level. */
  readonly ended: Int32Array;
  /**
   * The indeterminate intervals in order of invocation. Indeterminate reads are
   * omitted because they have no effect.
   */
  readonly indeterminate: Int32Array;
  /**
   * For each level, the number of indeterminate intervals that have been
   * invoked.
   */
  readonly indeterminateBegun: Int32Array;
  /**
   * The position of each interval in a configuration's bit sets. Completed
   * intervals are tracked in `placed`, and indeterminate intervals in `used`.
   */
  readonly bits: Int32Array;
  /** For each level, the index in `running` at which its intervals begin. */
  readonly runningFrom: Int32Array;
  /**
   * For each level, the intervals that are in progress at that level, in order
   * of completion. Indeterminate intervals are excluded. The lists of all
   * levels are concatenated.
   */
  readonly running: Int32Array;
  /**
   * The maximum number of concurrent intervals, excluding indeterminate
   * intervals.
   */
  readonly width: number;
  /** Whether the history has too much concurrency to be searched. */
  readonly isTooWide: boolean;

  constructor(
    transitions: Transitions,
    intervals: readonly Interval<number>[],
  ) {
    this.operations = Int32Array.from(
      intervals,
      (interval) => interval.operation,
    );
    this.isRead = Uint8Array.from(
      intervals,
      (interval) => transitions.isRead(interval.operation) ? 1 : 0,
    );
    this.begins = Float64Array.from(intervals, ({ begin }) => begin);
    this.ends = Float64Array.from(intervals, ({ end }) => end ?? Infinity);
    const { begins, ends } = this;
    const byBegin = Int32Array.from(intervals.keys())
      .sort((a, b) => begins[a] - begins[b]);
    const ending = byBegin.filter((id) => ends[id] < Infinity);
    this.ended = ending.toSorted((a, b) => ends[a] - ends[b]);
    this.indeterminate = byBegin.filter((id) =>
      ends[id] === Infinity && this.isRead[id] === 0
    );
    this.bits = new Int32Array(intervals.length);
    this.indeterminate.forEach((id, bit) => this.bits[id] = bit);

    const levels = this.ended.length;
    this.indeterminateBegun = new Int32Array(levels);
    this.runningFrom = new Int32Array(levels + 1);
    const running: number[] = [];
    const free: number[] = [];
    let now: number[] = [];
    let [width, begun, unendedBegun] = [0, 0, 0];
    this.ended.forEach((id, level) => {
      this.runningFrom[level] = running.length;
      if (running.length > MAX_RUNNING) return;
      const before = now.length;
      spendTime(before);
      for (; begun < levels && begins[ending[begun]] <= ends[id]; begun++) {
        this.bits[ending[begun]] = free.pop() ?? width++;
        now.push(ending[begun]);
      }
      if (now.length > before) now.sort((a, b) => ends[a] - ends[b]);
      for (const other of now) running.push(other);
      free.push(this.bits[id]);
      now = now.slice(1);
      const { length } = this.indeterminate;
      while (
        unendedBegun < length &&
        begins[this.indeterminate[unendedBegun]] <= ends[id]
      ) unendedBegun++;
      this.indeterminateBegun[level] = unendedBegun;
    });
    this.runningFrom[levels] = running.length;
    this.isTooWide = running.length > MAX_RUNNING;
    this.running = Int32Array.from(running);
    this.width = width;
  }

  get levels(): number {
    return this.ended.length;
  }

  isIndeterminate(interval: number): boolean {
    return this.indeterminate[this.bits[interval]] === interval;
  }

  /** Checks whether an interval is already linearized in a configuration. */
  isPlaced(
    interval: number,
    { level, placed, used }: DraftConfiguration,
  ): boolean {
    const bit = this.bits[interval];
    if (this.ends[interval] === Infinity) return has(used, bit);
    const now = this.ends[this.ended[level]];
    if (this.ends[interval] < now) return true;
    return this.begins[interval] <= now && has(placed, bit);
  }
}
