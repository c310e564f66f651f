/**
 * Looks for a linearization of a register with little preparation. Most
 * histories are valid and need almost no backtracking, so setting up the
 * general search would cost many times as much as finding an order.
 *
 * The quick search takes only legal steps, but it does not try all of them. It
 * can therefore prove that a history is valid, but never that it is invalid.
 *
 * @module
 */
import { type Interval, type Model, type Shortcut } from "../model.ts";
import { casRegister, type RegisterOperation } from "../models/register.ts";
import { LINEARIZABLE } from "../models/verdicts.ts";
import { IMPOSSIBLE, INITIAL } from "./transitions.ts";
import { RegisterTable } from "./register_table.ts";

/** The maximum number of steps for each operation of the history. */
const STEPS_PER_OPERATION = 50;

/** The maximum number of consecutive steps that reach no new completion. */
const MAX_STALLED_STEPS = 5000;

/** The number of most recent indeterminate updates that a step considers. */
const RECENT_UPDATES = 16;

/** The number of different bit sets of running operations. */
const BIT_SETS = 2 ** RegisterTable.MAX_WIDTH;

const NONE = -1;

/** A partial linearization, with the progress of its expansion. */
interface Frame {
  /** The number of completions that the linearization has passed. */
  readonly level: number;
  readonly state: number;
  /** A bit set of the running operations that are already linearized. */
  readonly placed: number;
  /** The update that led to this frame, or `NONE`. */
  readonly update: number;
  /** The number of candidates for the next update that have been examined. */
  examined: number;
}

/**
 * Returns a valid verdict if the model is a register and an order is easy to
 * find. Otherwise, returns undefined.
 */
export function quickSearch<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
  maxSteps: number,
): Shortcut | undefined {
  if (model.step as unknown !== casRegister.step) return undefined;
  const table = RegisterTable.of(
    intervals as readonly Interval<RegisterOperation>[],
    model.init as string,
  );
  const steps = Math.min(maxSteps, STEPS_PER_OPERATION * intervals.length);
  return table && new QuickSearch(table).run(steps) ? LINEARIZABLE : undefined;
}

class QuickSearch {
  readonly #table: RegisterTable;
  /** The indeterminate updates that the current path has linearized. */
  readonly #used = new Set<number>();
  /** For each level, the frames in which no obvious update has succeeded. */
  readonly #explored = new Map<number, Set<number>>();

  constructor(table: RegisterTable) {
    this.#table = table;
  }

  /** Searches depth-first, and returns whether it found a linearization. */
  run(maxSteps: number): boolean {
    const table = this.#table;
    const path = [this.#settle(0, INITIAL, 0, NONE)];
    let deepest = 0;
    let lastProgress = 0;
    for (let step = 0; step < maxSteps && path.length > 0; step++) {
      const frame = path[path.length - 1];
      if (frame.level === table.levels) return true;
      if (frame.level > deepest) {
        deepest = frame.level;
        lastProgress = step;
      }
      if (step - lastProgress > MAX_STALLED_STEPS) return false;
      const update = this.#nextUpdate(frame);
      if (update === NONE) {
        this.#used.delete(frame.update);
        path.pop();
        continue;
      }
      const bit = table.bits[update];
      const state = table.step(frame.state, update);
      const child = this.#settle(
        frame.level,
        state,
        frame.placed | bit,
        update,
      );
      if (this.#explored.get(child.level)?.has(keyOf(child))) continue;
      if (bit === 0) this.#used.add(update);
      path.push(child);
    }
    return false;
  }

  /**
   * Linearizes every read that the state allows, and passes the completions of
   * linearized operations.
   */
  #settle(level: number, state: number, placed: number, update: number): Frame {
    const table = this.#table;
    const { bits, running, runningFrom, levels } = table;
    for (; level < levels; level++) {
      for (let i = runningFrom[level]; i < runningFrom[level + 1]; i++) {
        const id = running[i];
        if (table.isRead(id) && table.step(state, id) !== IMPOSSIBLE) {
          placed |= bits[id];
        }
      }
      const due = bits[running[runningFrom[level]]];
      if ((placed & due) === 0) break;
      placed &= ~due;
    }
    return { level, state, placed, update, examined: 0 };
  }

  /**
   * Returns the next update to try in a frame, or `NONE`. A first pass over the
   * candidates yields the obvious updates, which are the operation that
   * completes next and the updates that make it possible. A second pass yields
   * the others.
   */
  #nextUpdate(frame: Frame): number {
    const table = this.#table;
    const { level, state, placed } = frame;
    const from = table.runningFrom[level];
    const runningCount = table.runningFrom[level + 1] - from;
    const begun = table.indeterminateBegun[level];
    const count = runningCount + Math.min(begun, RECENT_UPDATES);
    const due = table.running[from];
    const isDuePossible = table.step(state, due) !== IMPOSSIBLE;
    while (frame.examined < 2 * count) {
      if (frame.examined === count) {
        this.#explored.getOrInsertComputed(level, () => new Set())
          .add(keyOf(frame));
      }
      const isFirstPass = frame.examined < count;
      const position = frame.examined % count;
      frame.examined++;
      const isRunning = position < runningCount;
      const id = isRunning
        ? table.running[from + position]
        : table.indeterminate[begun - 1 - (position - runningCount)];
      const isLinearized = isRunning
        ? (placed & table.bits[id]) !== 0
        : this.#used.has(id);
      if (isLinearized || table.isRead(id)) continue;
      const next = table.step(state, id);
      if (next === IMPOSSIBLE) continue;
      const isObvious = id === due ||
        !isDuePossible && table.step(next, due) !== IMPOSSIBLE;
      if (isObvious === isFirstPass) return id;
    }
    return NONE;
  }
}

/**
 * Identifies a frame within its level. A collision only makes the search skip a
 * frame.
 */
function keyOf({ state, placed }: Frame): number {
  return state * BIT_SETS + placed;
}
