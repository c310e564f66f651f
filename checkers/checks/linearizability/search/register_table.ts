/**
 * Represents the operations on a register as columns of small integers.
 *
 * @module
 */
import { type Interval } from "../model.ts";
import { NOTHING, type RegisterOperation } from "../models/register.ts";
import { IMPOSSIBLE, INITIAL } from "./transitions.ts";

/** A column entry for an operation that has no such value. */
const NO_VALUE = -1;

/**
 * The operations on a register, indexed like their intervals. Each completion
 * is one level.
 */
export class RegisterTable {
  /**
   * The maximum number of running operations, so that a set fits in an integer.
   */
  static readonly MAX_WIDTH = 30;

  /**
   * For each operation, a bit that no concurrent operation has, or 0 if the
   * operation is indeterminate.
   */
  readonly bits: number[] = [];
  /**
   * The concatenated lists of the operations that are running at each level, in
   * order of completion. Indeterminate operations are excluded.
   */
  readonly running: number[] = [];
  /** For each level, the index in `running` at which its list begins. */
  readonly runningFrom: number[] = [0];
  /** The indeterminate updates, in order of invocation. */
  readonly indeterminate: number[] = [];
  /** For each level, the number of indeterminate updates invoked before it. */
  readonly indeterminateBegun: number[] = [];
  /** The value that each operation requires the register to have. */
  readonly #required: number[] = [];
  /** The value that each operation requires the register not to have. */
  readonly #excluded: number[] = [];
  readonly #written: number[] = [];
  readonly #valueIds = new Map<string, number>();

  private constructor(init: string) {
    this.#valueIds.set(init, INITIAL);
  }

  /**
   * Builds the table. Returns undefined if the intervals are not in order of
   * invocation, or if too many of them overlap.
   */
  static of(
    intervals: readonly Interval<RegisterOperation>[],
    init: string,
  ): RegisterTable | undefined {
    const table = new RegisterTable(init);
    for (const { operation } of intervals) table.#addOperation(operation);
    return table.#addLevels(intervals) ? table : undefined;
  }

  get levels(): number {
    return this.indeterminateBegun.length;
  }

  isRead(id: number): boolean {
    return this.#written[id] === NO_VALUE;
  }

  /** Returns the value after an operation, or {@linkcode IMPOSSIBLE}. */
  step(state: number, id: number): number {
    const required = this.#required[id];
    if (required !== NO_VALUE && required !== state) return IMPOSSIBLE;
    if (this.#excluded[id] === state) return IMPOSSIBLE;
    return this.isRead(id) ? state : this.#written[id];
  }

  #addOperation(operation: RegisterOperation): void {
    let required = NO_VALUE;
    let excluded = NO_VALUE;
    let written = NO_VALUE;
    switch (operation.f) {
      case "read":
        required = this.#valueId(operation.value);
        break;
      case "write":
        written = this.#valueId(operation.value);
        break;
      case "cas":
        required = this.#valueId(operation.from);
        written = this.#valueId(operation.to);
        break;
      case "refused":
        excluded = this.#valueId(operation.from);
        break;
      case "missing":
        required = this.#valueId(NOTHING);
        break;
    }
    this.#required.push(required);
    this.#excluded.push(excluded);
    this.#written.push(written);
  }

  #valueId(value: string): number {
    return this.#valueIds.getOrInsert(value, this.#valueIds.size);
  }

  /** Sweeps over the intervals, and returns whether the table supports them. */
  #addLevels(intervals: readonly Interval<unknown>[]): boolean {
    /** The running operations, with the first to complete at the end. */
    const now: number[] = [];
    const endAt = (position: number): number =>
      intervals[now[position]].end ?? Infinity;
    let occupied = 0;
    for (let id = 0; id < intervals.length; id++) {
      const { begin, end } = intervals[id];
      if (id > 0 && begin < intervals[id - 1].begin) return false;
      while (now.length > 0 && endAt(now.length - 1) < begin) {
        occupied &= ~this.#completeNext(now);
      }
      if (end === undefined) {
        this.bits.push(0);
        if (!this.isRead(id)) this.indeterminate.push(id);
        continue;
      }
      if (now.length === RegisterTable.MAX_WIDTH) return false;
      const lowestFreeBit = ~occupied & (occupied + 1);
      this.bits.push(lowestFreeBit);
      occupied |= lowestFreeBit;
      let position = now.length;
      for (; position > 0 && endAt(position - 1) < end; position--) {
        now[position] = now[position - 1];
      }
      now[position] = id;
    }
    while (now.length > 0) this.#completeNext(now);
    return true;
  }

  /**
   * Adds the level of the next completion, and returns the bit that it frees.
   */
  #completeNext(now: number[]): number {
    for (let i = now.length - 1; i >= 0; i--) this.running.push(now[i]);
    this.runningFrom.push(this.running.length);
    this.indeterminateBegun.push(this.indeterminate.length);
    const bit = this.bits[now[now.length - 1]];
    now.pop();
    return bit;
  }
}
