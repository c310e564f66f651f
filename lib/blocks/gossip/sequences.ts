/**
 * Numbered sequences of values, and version vectors that describe which values
 * a replica has. Each sequence is identified by a name, called its *origin*,
 * and has only one writer.
 *
 * A classic version vector (Parker et al., "Detection of mutual inconsistency
 * in distributed systems", 1983) has one number per origin, so it requires
 * values to arrive in order and without gaps. The vectors here hold ranges
 * instead, so they can also describe values that arrived early or that follow a
 * permanently lost value. They are known as version vectors with exceptions
 * (Malkhi and Terry, "Concise version vectors in WinFS", 2005) or interval
 * version vectors (Mukund, Shenoy and Suresh, "Optimized OR-sets without
 * ordering constraints", 2014).
 *
 * @module
 */
import {
  array,
  integer,
  isObject,
  type Shape,
  string,
  tuple,
} from "../../protocol/shapes.ts";
import { inBatches } from "../../protocol/sizes.ts";

/**
 * Consecutive values of one origin. `start` is the sequence number of the first
 * value.
 */
export type Run<T> = [origin: string, start: number, values: T[]];

/**
 * A set of integers, as a flat list of half-open ranges. For example, `[0, 2,
 * 4, 5]` contains 0, 1 and 4.
 */
export type Ranges = readonly number[];

/** The sequence numbers of the values that a replica has, by origin. */
export type VersionVector = Readonly<Record<string, Ranges>>;

/** The shape of a sequence number. */
const number: Shape<number> = {
  expected: "integer from 0",
  test: (v): v is number => integer.test(v) && v >= 0 && v < 2 ** 52,
};

/**
 * Returns the shape of a list of runs whose values have the given shape.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer, message, runsOf } from "glomers";
 *
 * const repair = message("repair", { runs: runsOf(integer) });
 * assert.ok(repair.request.test({ runs: [["n0", 0, [7, 8]]] }));
 * assert.ok(!repair.request.test({ runs: [["n0", -1, [7, 8]]] }));
 * ```
 */
export const runsOf = <T>(value: Shape<T>): Shape<Run<T>[]> =>
  array(tuple<Run<T>>(string, number, array(value)));

/**
 * The shape of a version vector in a message.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { message, versionVector } from "glomers";
 *
 * const digest = message("digest", { have: versionVector });
 * assert.ok(digest.request.test({ have: { n0: [0, 3, 5, 6] } }));
 * assert.ok(!digest.request.test({ have: { n0: [3, 0] } }));
 * ```
 */
export const versionVector: Shape<VersionVector> = {
  expected: "{string: [integer from 0, each above the one before]}",
  test: (v): v is VersionVector =>
    isObject(v) && Object.keys(v).every(string.test) &&
    Object.values(v).every(isRanges),
};

function isRanges(v: unknown): v is Ranges {
  if (!Array.isArray(v) || v.length % 2 !== 0) return false;
  let previous = -1;
  for (const edge of v) {
    if (!number.test(edge) || edge <= previous) return false;
    previous = edge;
  }
  return true;
}

const EMPTY: Ranges = [];

// Unless messages were lost or reordered, an origin's values form one range.
// The three set operations below handle that common case without a general
// merge.

function union(a: Ranges, b: Ranges): Ranges {
  const isExtension = a.length === 2 && b.length === 2 && a[1] === b[0];
  return isExtension ? [a[0], b[1]] : combine(a, b, (inA, inB) => inA || inB);
}

function intersection(a: Ranges, b: Ranges): Ranges {
  if (isInFirstRange(a, b)) return a;
  if (isInFirstRange(b, a)) return b;
  return combine(a, b, (inA, inB) => inA && inB);
}

function difference(a: Ranges, b: Ranges): Ranges {
  if (isInFirstRange(a, b)) return EMPTY;
  return combine(a, b, (inA, inB) => inA && !inB);
}

/** Checks whether the first range of `b` contains every number in `a`. */
function isInFirstRange(a: Ranges, b: Ranges): boolean {
  if (a.length === 0) return true;
  return b.length > 0 && b[0] <= a[0] && a[a.length - 1] <= b[1];
}

/**
 * Combines two sets of ranges. `keep` decides whether a number is in the
 * result, based on whether it is in `a` and whether it is in `b`.
 */
function combine(
  a: Ranges,
  b: Ranges,
  keep: (inA: boolean, inB: boolean) => boolean,
): Ranges {
  const result: number[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const edge = j === b.length || (i < a.length && a[i] < b[j]) ? a[i] : b[j];
    while (i < a.length && a[i] <= edge) i++;
    while (j < b.length && b[j] <= edge) j++;
    const isIn = keep(i % 2 === 1, j % 2 === 1);
    if (isIn !== (result.length % 2 === 1)) result.push(edge);
  }
  return result;
}

/**
 * Returns an origin's ranges, ignoring inherited keys such as `constructor`.
 */
const rangesIn = (vector: VersionVector, origin: string): Ranges =>
  Object.hasOwn(vector, origin) ? vector[origin] : EMPTY;

/** Returns the ranges that are in any of the `others`, but not in `known`. */
export function rangesBeyond(
  known: VersionVector,
  others: readonly VersionVector[],
): VersionVector {
  const beyond = new Map<string, Ranges>();
  for (const [origin, ranges] of others.flatMap(Object.entries<Ranges>)) {
    const gaps = difference(ranges, rangesIn(known, origin));
    if (gaps.length === 0) continue;
    beyond.set(origin, union(beyond.get(origin) ?? EMPTY, gaps));
  }
  return Object.fromEntries(beyond);
}

/**
 * Appends values to a list of runs, extending the last run if they continue it.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { appendRun, type Run } from "glomers";
 *
 * const runs: Run<string>[] = [];
 * appendRun(runs, "n0", 0, ["a"]);
 * appendRun(runs, "n0", 1, ["b"]); // This extends the first run.
 * appendRun(runs, "n1", 0, ["c"]);
 * assert.deepEqual(runs, [["n0", 0, ["a", "b"]], ["n1", 0, ["c"]]]);
 * ```
 */
export function appendRun<T>(
  runs: Run<T>[],
  origin: string,
  start: number,
  values: Iterable<T>,
): void {
  const last = continuedRun(runs, origin, start);
  if (last === undefined) runs.push([origin, start, [...values]]);
  else for (const value of values) last[2].push(value);
}

/**
 * Divides runs into lists that each fit in a message, like {@linkcode inBatches}.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { splitRuns } from "glomers";
 *
 * const large = "x".repeat(3_000_000);
 * const [first, second] = splitRuns([["n0", 0, [large, large]]]);
 * assert.deepEqual([first, second], [[["n0", 0, [large]]], [["n0", 1, [large]]]]);
 * ```
 */
export function* splitRuns<T>(runs: Run<T>[]): Generator<Run<T>[], void> {
  const numbered = runs.values().flatMap(([origin, start, values]) =>
    values.values().map((value, i) => ({ origin, number: start + i, value }))
  );
  for (const batch of inBatches(numbered, ({ value }) => value)) {
    const part: Run<T>[] = [];
    for (const { origin, number, value } of batch) {
      appendValue(part, origin, number, value);
    }
    yield part;
  }
}

/** Appends a single value, like {@linkcode appendRun}. */
function appendValue<T>(
  runs: Run<T>[],
  origin: string,
  number: number,
  value: T,
): void {
  const last = continuedRun(runs, origin, number);
  if (last === undefined) runs.push([origin, number, [value]]);
  else last[2].push(value);
}

/** Returns the last run if it ends just before an origin's value `next`. */
function continuedRun<T>(
  runs: Run<T>[],
  origin: string,
  next: number,
): Run<T> | undefined {
  const last = runs.at(-1);
  const isContinued = last?.[0] === origin && last[1] + last[2].length === next;
  return isContinued ? last : undefined;
}

interface Sequence<T> {
  /**
   * The values by sequence number, with holes for unknown values. Gaps are
   * rare, so an array is smaller and faster than a map.
   */
  readonly values: T[];
  known: Ranges;
}

/** The options of {@linkcode Sequences.missing}. */
export interface MissingOptions {
  /** The maximum number of values to return. @default Infinity */
  readonly limit?: number;
  /**
   * A version vector that restricts the result to the values that it includes.
   *
   * @default all known values
   */
  readonly among?: VersionVector;
}

/**
 * A replica of the sequences of many origins. Replicas converge if they
 * exchange version vectors and send each other the missing values, even if
 * messages are lost, duplicated or reordered.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { Sequences } from "glomers";
 *
 * const here = new Sequences<string>();
 * here.append("n0.k3", "a");
 * here.append("n0.k3", "b");
 *
 * const there = new Sequences<string>();
 * there.add([["n0.k3", 1, ["b"]]]); // "a" was lost
 * assert.deepEqual(there.versions(), { "n0.k3": [1, 2] });
 *
 * const missing = here.missing(there.versions());
 * assert.deepEqual(missing, [["n0.k3", 0, ["a"]]]);
 * assert.deepEqual(there.add(missing), missing); // All values were new.
 * assert.deepEqual(there.versions(), here.versions());
 * ```
 */
export class Sequences<T> {
  readonly #sequences = new Map<string, Sequence<T>>();
  /**
   * The `known` ranges of every sequence. Copying this object is much faster
   * than building a version vector one origin at a time.
   */
  readonly #vector: Record<string, Ranges> = {};

  #sequenceOf(origin: string): Sequence<T> {
    let sequence = this.#sequences.get(origin);
    if (sequence === undefined) {
      sequence = { values: [], known: [] };
      this.#sequences.set(origin, sequence);
      // An assignment would not create a property for the origin `__proto__`.
      Object.defineProperty(this.#vector, origin, {
        value: sequence.known,
        enumerable: true,
        writable: true,
        configurable: true,
      });
    }
    return sequence;
  }

  /**
   * Appends a value to a sequence, which must have no other writer.
   *
   * @returns the value's sequence number
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * assert.equal(log.append("n0", "a"), 0);
   * assert.equal(log.append("n0", "b"), 1);
   * ```
   */
  append(origin: string, value: T): number {
    const number = this.#sequenceOf(origin).known.at(-1) ?? 0;
    this.add([[origin, number, [value]]]);
    return number;
  }

  /**
   * Adds values and returns those that were not already known.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * log.add([["n0", 0, ["a"]]]);
   * const fresh = log.add([["n0", 0, ["a", "b"]]]);
   * assert.deepEqual(fresh, [["n0", 1, ["b"]]]);
   * ```
   */
  add(runs: Iterable<Run<T>>): Run<T>[] {
    const fresh: Run<T>[] = [];
    for (const [origin, start, values] of runs) {
      const sequence = this.#sequenceOf(origin);
      for (let i = 0; i < values.length; i++) {
        if (start + i in sequence.values) continue;
        sequence.values[start + i] = values[i];
        appendValue(fresh, origin, start + i, values[i]);
      }
      sequence.known = union(sequence.known, [start, start + values.length]);
      this.#vector[origin] = sequence.known;
    }
    return fresh;
  }

  /**
   * Returns an origin's values with the given sequence numbers, skipping
   * unknown ones.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * log.add([["n0", 0, ["a", "b", "c"]]]);
   * assert.deepEqual(log.pick("n0", [1, 2, 9]), [["n0", 1, ["b", "c"]]]);
   * ```
   */
  pick(origin: string, numbers: Iterable<number>): Run<T>[] {
    const runs: Run<T>[] = [];
    const { values } = this.#sequenceOf(origin);
    for (const n of numbers) {
      if (n in values) appendValue(runs, origin, n, values[n]);
    }
    return runs;
  }

  /**
   * Returns the version vector of all known values. The vector is cheap to
   * compute, and is a snapshot that later additions do not modify.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * log.add([["n0", 0, ["a", "b"]], ["n0", 4, ["e"]]]);
   * assert.deepEqual(log.versions(), { n0: [0, 2, 4, 5] });
   * ```
   */
  versions(): VersionVector {
    return { ...this.#vector };
  }

  /**
   * Checks whether a version vector includes values that this replica lacks.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * log.append("n0", "a");
   * assert.ok(!log.lacks({ n0: [0, 1] }));
   * assert.ok(log.lacks({ n0: [0, 2] }));
   * ```
   */
  lacks(theirs: VersionVector): boolean {
    return this.countLacking(theirs) > 0;
  }

  /**
   * Counts the values in a version vector that this replica lacks.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * log.append("n0", "a");
   * assert.equal(log.countLacking({ n0: [0, 3], n1: [4, 5] }), 3);
   * ```
   */
  countLacking(theirs: VersionVector): number {
    let count = 0;
    for (const origin of Object.keys(theirs)) {
      const known = this.#sequences.get(origin)?.known ?? EMPTY;
      const gaps = difference(theirs[origin], known);
      for (let i = 0; i < gaps.length; i += 2) count += gaps[i + 1] - gaps[i];
    }
    return count;
  }

  /**
   * Returns the known values that a version vector lacks, in ascending order
   * for each origin.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * log.add([["n0", 0, ["a", "b", "c"]]]);
   * assert.deepEqual(log.missing({ n0: [1, 2] }), [
   *   ["n0", 0, ["a"]],
   *   ["n0", 2, ["c"]],
   * ]);
   * ```
   */
  missing(theirs: VersionVector, options: MissingOptions = {}): Run<T>[] {
    const { limit = Infinity, among } = options;
    const runs: Run<T>[] = [];
    let room = limit;
    for (const [origin, { values, known }] of this.#sequences) {
      if (isInFirstRange(known, rangesIn(theirs, origin))) continue;
      const offered = among
        ? intersection(known, rangesIn(among, origin))
        : known;
      const lacking = difference(offered, rangesIn(theirs, origin));
      for (let i = 0; i < lacking.length && room > 0; i += 2) {
        const end = Math.min(lacking[i + 1], lacking[i] + room);
        room -= end - lacking[i];
        const run: Run<T> = [origin, lacking[i], []];
        for (let n = lacking[i]; n < end; n++) run[2].push(values[n]);
        runs.push(run);
      }
    }
    return runs;
  }
}
