/**
 * Searches for an order of moments in one pass with local repairs.
 *
 * The search places the committed transactions in the order of their
 * completion. Before it places a moment, it recursively places the moments that
 * must come first: the moment's predecessors, and the readers of the versions
 * that the moment overwrites.
 *
 * If moments wait for each other in a cycle, two concurrent writers of some key
 * were placed in the wrong order. The search then collects the orders of
 * writers on which the cycle depends, learns that the most recent one must be
 * reversed as long as the others remain, and undoes its placements back to that
 * writer. This is conflict-directed backjumping (Prosser, Hybrid Algorithms for
 * the Constraint Satisfaction Problem, 1993). The wrong guess is usually only a
 * few transactions back, so a repair is cheap. In contrast, `solver/decide.ts`
 * schedules the whole history again in each round, but it can also prove that
 * no order exists.
 *
 * @module
 */
import { type Constraints, NONE } from "./constraints.ts";
import { type Timing } from "./timing.ts";

/** The time orders that the moments must respect. */
export interface TimeConstraints {
  readonly isRealtime: boolean;
  /** The transaction that precedes each one in its session, if that matters. */
  readonly sessions: Int32Array | undefined;
}

/**
 * The work limit, as a multiple of the work of a pass without repairs. It keeps
 * the time linear if the search fails.
 */
const MAX_PASSES = 40;
/**
 * The work limit grows with the progress of the search, so that a hopeless
 * search ends early. This many moments count as progress from the start.
 */
const HEAD_START = 2_000;
/** The position of a moment that is not placed, which is after all others. */
const UNPLACED = 2 ** 30 - 1;

/** A guess that one moment precedes another moment that writes the same key. */
interface Guess {
  readonly first: number;
  readonly second: number;
}

const isSameGuess = (a: Guess, b: Guess): boolean =>
  a.first === b.first && a.second === b.second;

/** A predecessor that a moment must have unless one of the guesses is wrong. */
interface Lesson {
  readonly predecessor: number;
  readonly guesses: readonly Guess[];
  /** The previous lesson about the same moment. */
  readonly older: Lesson | undefined;
}

/**
 * Returns the moments of the committed transactions, and of the transactions on
 * which they depend, in an order that meets the constraints. Returns undefined
 * if there is no such order or if the work limit is reached.
 */
export function searchOrder(
  constraints: Constraints,
  timing: Timing,
  time: TimeConstraints,
): Int32Array | undefined {
  return new Search(constraints, timing, time).run();
}

class Search {
  /** The placed moments. The first `#placed` entries are in use. */
  readonly #order: Int32Array;
  #placed = 0;
  /** The index of each moment in `#order`, or `UNPLACED`. */
  readonly #position: Int32Array;
  /** The index in `timing.committed` of the next transaction to place. */
  #cursor = 0;
  /** The value of `#cursor` when each entry of `#order` was placed. */
  readonly #cursorAt: Int32Array;
  /**
   * The latest placed write to each key, as an index of `writes`, or `NONE`.
   */
  readonly #latestWrite: Int32Array;
  /** For each placed write, the write that it replaced. */
  readonly #replacedWrite: Int32Array;
  /** The moment of each placed write. */
  readonly #writer: Int32Array;
  /** For each version, an index of `readers` before which all are placed. */
  readonly #nextReader: Int32Array;
  /** The waiting moments. Each one waits for the next one on the stack. */
  readonly #stack: Int32Array;
  #depth = 0;
  /** The index of each moment on the stack, or `NONE`. */
  readonly #depthOf: Int32Array;
  /**
   * For each entry of the stack, the writer whose readers it waits for because
   * that writer was guessed to come first, or `NONE`.
   */
  readonly #guessedWriter: Int32Array;
  /** For each entry of the stack, the lesson because of which it waits. */
  readonly #appliedLesson: (Lesson | undefined)[] = [];
  /** The latest lesson about each moment. */
  readonly #lessons = new Map<number, Lesson>();
  /** The work done, counted in visits to moments, versions and guesses. */
  #steps = 0;
  readonly #stepsPerMoment: number;
  /** The largest value that `#placed` has had. */
  #progress = 0;

  constructor(
    private readonly constraints: Constraints,
    private readonly timing: Timing,
    private readonly time: TimeConstraints,
  ) {
    const { predecessors, reads, readers, writes, keyCount } = constraints;
    const moments = reads.start.length - 1;
    this.#order = new Int32Array(moments);
    this.#position = new Int32Array(moments).fill(UNPLACED);
    this.#cursorAt = new Int32Array(moments);
    this.#latestWrite = new Int32Array(keyCount).fill(NONE);
    this.#replacedWrite = new Int32Array(writes.items.length);
    this.#writer = new Int32Array(writes.items.length);
    this.#nextReader = readers.start.slice();
    this.#stack = new Int32Array(moments);
    this.#depthOf = new Int32Array(moments).fill(NONE);
    this.#guessedWriter = new Int32Array(moments);
    const stepsPerPass = moments + predecessors.items.length +
      reads.items.length + writes.items.length;
    this.#stepsPerMoment = MAX_PASSES * stepsPerPass / moments;
  }

  run(): Int32Array | undefined {
    const { committed } = this.timing;
    while (this.#cursor < committed.length) {
      const commit = this.#commitOf(committed[this.#cursor]);
      if (this.#position[commit] !== UNPLACED) this.#cursor++;
      else if (!this.#placeOrRepair(commit)) return undefined;
    }
    return this.#order.subarray(0, this.#placed);
  }

  /**
   * Places a moment after its prerequisites, unless a repair moves the cursor
   * back first. Returns false if the search must give up.
   */
  #placeOrRepair(root: number): boolean {
    const credited = Math.min(this.#order.length, this.#progress + HEAD_START);
    const limit = this.#stepsPerMoment * credited;
    this.#push(root);
    while (this.#depth > 0) {
      if (this.#steps > limit) return false;
      const moment = this.#stack[this.#depth - 1];
      const prerequisite = this.#prerequisiteOf(moment);
      if (prerequisite === NONE) this.#place(this.#pop());
      else if (this.#depthOf[prerequisite] === NONE) this.#push(prerequisite);
      else if (!this.#repair(prerequisite)) return false;
    }
    return true;
  }

  #push(moment: number): void {
    this.#depthOf[moment] = this.#depth;
    this.#stack[this.#depth++] = moment;
  }

  #pop(): number {
    const moment = this.#stack[--this.#depth];
    this.#depthOf[moment] = NONE;
    return moment;
  }

  /**
   * Returns an unplaced moment that must precede the moment on top of the
   * stack, or `NONE`. Records the guesses on which that requirement depends.
   */
  #prerequisiteOf(moment: number): number {
    const top = this.#depth - 1;
    this.#guessedWriter[top] = NONE;
    this.#appliedLesson[top] = undefined;
    this.#steps++;
    const earlier = this.#earlierInTime(moment);
    if (earlier !== NONE) return earlier;
    const { start, items } = this.constraints.predecessors;
    for (let i = start[moment]; i < start[moment + 1]; i++) {
      this.#steps++;
      if (this.#position[items[i]] === UNPLACED) return items[i];
    }
    const lesson = this.#unmetLesson(moment);
    if (lesson === undefined) return this.#pendingReader(moment);
    this.#appliedLesson[top] = lesson;
    return lesson.predecessor;
  }

  /** Returns an unplaced moment that the time order puts first, or `NONE`. */
  #earlierInTime(moment: number): number {
    const t = this.#txnOf(moment);
    const { invoked, completed, committed } = this.timing;
    // No unplaced transaction completed before the one at the cursor.
    const oldest = committed[this.#cursor];
    if (this.time.isRealtime && completed[oldest] < invoked[t]) {
      return this.#commitOf(oldest);
    }
    const previous = this.time.sessions?.[t] ?? NONE;
    if (previous === NONE) return NONE;
    const commit = this.#commitOf(previous);
    return this.#position[commit] === UNPLACED ? commit : NONE;
  }

  /**
   * Returns a lesson that applies to a moment and whose predecessor is not yet
   * placed. The lowest-numbered predecessor is preferred, because a lesson only
   * assumes that its moment precedes lower-numbered ones. No other lesson that
   * applies can then contradict those assumptions.
   */
  #unmetLesson(moment: number): Lesson | undefined {
    let best: Lesson | undefined;
    let lesson = this.#lessons.get(moment);
    for (; lesson !== undefined; lesson = lesson.older) {
      this.#steps += 1 + lesson.guesses.length;
      if (this.#position[lesson.predecessor] !== UNPLACED) continue;
      if (best !== undefined && best.predecessor <= lesson.predecessor) {
        continue;
      }
      if (this.#areInForce(lesson.guesses, moment)) best = lesson;
    }
    return best;
  }

  /**
   * Checks whether the guesses of a lesson about `moment` apply. A guess whose
   * moments are both unplaced is an assumption. A moment may make assumptions
   * about itself, and they apply to other moments while it waits.
   */
  #areInForce(guesses: readonly Guess[], moment: number): boolean {
    const position = this.#position;
    return guesses.every((guess) => {
      const { first, second } = guess;
      if (position[first] < position[second]) return true;
      if (position[second] !== UNPLACED) return false;
      return first === moment || this.#isAssumed(guess);
    });
  }

  #isAssumed(guess: Guess): boolean {
    const depth = this.#depthOf[guess.first];
    if (depth === NONE) return false;
    const assumptions = this.#appliedLesson[depth]?.guesses ?? [];
    return assumptions.some((other) => isSameGuess(guess, other));
  }

  /**
   * Returns an unplaced reader of a version that the moment would overwrite, or
   * `NONE`.
   */
  #pendingReader(moment: number): number {
    const { writes, writtenKeys, readers, firstInitial } = this.constraints;
    for (let w = writes.start[moment]; w < writes.start[moment + 1]; w++) {
      this.#steps++;
      const latest = this.#latestWrite[writtenKeys[w]];
      const version = latest === NONE
        ? firstInitial + writtenKeys[w]
        : writes.items[latest];
      const end = readers.start[version + 1];
      for (let i = this.#nextReader[version]; i < end; i++) {
        this.#steps++;
        const reader = readers.items[i];
        if (this.#position[reader] !== UNPLACED) {
          if (i === this.#nextReader[version]) this.#nextReader[version]++;
        } else if (reader !== moment) {
          if (latest !== NONE && !this.#hasRead(moment, version)) {
            this.#guessedWriter[this.#depth - 1] = this.#writer[latest];
          }
          return reader;
        }
      }
    }
    return NONE;
  }

  #hasRead(moment: number, version: number): boolean {
    const { start, items } = this.constraints.reads;
    for (let i = start[moment]; i < start[moment + 1]; i++) {
      if (items[i] === version) return true;
    }
    return false;
  }

  #place(moment: number): void {
    const { writes, writtenKeys } = this.constraints;
    for (let w = writes.start[moment]; w < writes.start[moment + 1]; w++) {
      this.#writer[w] = moment;
      this.#replacedWrite[w] = this.#latestWrite[writtenKeys[w]];
      this.#latestWrite[writtenKeys[w]] = w;
    }
    this.#position[moment] = this.#placed;
    this.#cursorAt[this.#placed] = this.#cursor;
    this.#order[this.#placed++] = moment;
    this.#progress = Math.max(this.#progress, this.#placed);
  }

  #undoPlacement(): void {
    const { reads, readers, writes, writtenKeys } = this.constraints;
    const moment = this.#order[--this.#placed];
    this.#position[moment] = UNPLACED;
    this.#cursor = this.#cursorAt[this.#placed];
    for (let w = writes.start[moment]; w < writes.start[moment + 1]; w++) {
      this.#latestWrite[writtenKeys[w]] = this.#replacedWrite[w];
    }
    for (let i = reads.start[moment]; i < reads.start[moment + 1]; i++) {
      this.#nextReader[reads.items[i]] = readers.start[reads.items[i]];
    }
  }

  /**
   * Breaks the cycle that forms because the top of the stack waits for a moment
   * that is already waiting. Returns false if the cycle depends on no guess.
   */
  #repair(awaited: number): boolean {
    const guesses = this.#guessesOfCycle(awaited);
    const latest = guesses.pop();
    if (latest === undefined) return false;
    const { first, second } = latest;
    const older = this.#lessons.get(first);
    this.#lessons.set(first, { predecessor: second, guesses, older });
    // If `first` is still waiting, it resumes. Otherwise the stack is emptied.
    const depth = this.#depthOf[first];
    while (this.#depth - 1 > depth) this.#pop();
    while (this.#position[first] !== UNPLACED) this.#undoPlacement();
    return true;
  }

  /** Returns the distinct guesses behind a cycle, with the most recent last. */
  #guessesOfCycle(awaited: number): Guess[] {
    const guesses: Guess[] = [];
    for (let i = this.#depthOf[awaited]; i < this.#depth; i++) {
      const second = this.#stack[i];
      const first = this.#guessedWriter[i];
      if (first !== NONE) guesses.push({ first, second });
      for (const guess of this.#appliedLesson[i]?.guesses ?? []) {
        guesses.push(guess);
      }
    }
    this.#steps += guesses.length;
    guesses.sort((a, b) =>
      this.#position[a.first] - this.#position[b.first] ||
      this.#depthOf[a.first] - this.#depthOf[b.first] ||
      a.second - b.second
    );
    return guesses.filter((guess, i) =>
      i === 0 || !isSameGuess(guesses[i - 1], guess)
    );
  }

  #txnOf(moment: number): number {
    return Math.trunc(moment / this.constraints.momentsPerTxn);
  }

  #commitOf(t: number): number {
    return (t + 1) * this.constraints.momentsPerTxn - 1;
  }
}
