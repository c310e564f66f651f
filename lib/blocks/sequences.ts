/**
 * Numbered sequences of values, and version vectors that say which values a
 * replica has. Each sequence has an *origin*: a name under which only one
 * writer appends.
 *
 * A version vector (Parker et al., "Detection of mutual inconsistency in
 * distributed systems", 1983) has one number for each origin, and so needs
 * values in order and without gaps. Here it has ranges. So it can also describe
 * values that arrived early, or that follow a value which is lost for ever.
 * Such vectors are known as version vectors with exceptions (Malkhi and Terry,
 * "Concise version vectors in WinFS", 2005) and as interval version vectors
 * (Mukund, Shenoy and Suresh, "Optimized OR-sets without ordering constraints",
 * 2014).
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
} from "../shapes.ts";

/**
 * Successive values of one origin: its name, the first value's number, the
 * values.
 */
export type Run<T> = [origin: string, start: number, values: T[]];

/**
 * Ranges of numbers, each by its first number and the one after its last:
 * `[0, 2, 4, 5]` has 0, 1 and 4.
 */
export type Ranges = readonly number[];

/** The numbers of the values that a replica has, by origin. */
export type VersionVector = Readonly<Record<string, Ranges>>;

/** The number of a value: an integer from 0. */
const number: Shape<number> = {
  expected: "integer from 0",
  test: (v): v is number => integer.test(v) && v >= 0 && v < 2 ** 52,
};

/**
 * The shape of runs in a message, with values of the given shape.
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
    isObject(v) &&
    Object.entries(v).every(([origin, ranges]) =>
      string.test(origin) && isRanges(ranges)
    ),
};

const isRanges = (v: unknown): v is Ranges =>
  Array.isArray(v) && v.length % 2 === 0 &&
  v.every((n, i) => number.test(n) && (i === 0 || n > v[i - 1]));

const union = (a: Ranges, b: Ranges) => combine(a, b, (inA, inB) => inA || inB);
const intersection = (a: Ranges, b: Ranges) =>
  combine(a, b, (inA, inB) => inA && inB);
const difference = (a: Ranges, b: Ranges) =>
  combine(a, b, (inA, inB) => inA && !inB);

/**
 * The numbers for which `keep` is true, given whether `a` and `b` have them.
 */
function combine(
  a: Ranges,
  b: Ranges,
  keep: (inA: boolean, inB: boolean) => boolean,
): Ranges {
  const result: number[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const edge = Math.min(a[i] ?? Infinity, b[j] ?? Infinity);
    while (a[i] <= edge) i++;
    while (b[j] <= edge) j++;
    const isIn = keep(i % 2 === 1, j % 2 === 1);
    if (isIn !== (result.length % 2 === 1)) result.push(edge);
  }
  return result;
}

/** Only the vector's own keys count: an origin may be named `constructor`. */
const rangesIn = (vector: VersionVector, origin: string): Ranges =>
  Object.hasOwn(vector, origin) ? vector[origin] : [];

/**
 * Appends values to a list of runs. They join the last run if they continue it.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { appendRun, type Run } from "glomers";
 *
 * const runs: Run<string>[] = [];
 * appendRun(runs, "n0", 0, ["a"]);
 * appendRun(runs, "n0", 1, ["b"]); // follows on the last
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
  const last = runs.at(-1);
  if (last && last[0] === origin && last[1] + last[2].length === start) {
    for (const value of values) last[2].push(value);
  } else runs.push([origin, start, [...values]]);
}

interface Sequence<T> {
  readonly values: Map<number, T>;
  known: Ranges;
}

/** Which of the missing values to return. */
export interface MissingOptions {
  /** The most values to return. @default Infinity */
  readonly limit?: number;
  /** Return only values of this vector. @default all known values */
  readonly among?: VersionVector;
}

/**
 * Values of many origins, each with a number in its origin's sequence. Replicas
 * become equal if they exchange version vectors and the values that the other
 * one lacks, even if messages are lost, repeated or reordered.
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
 * assert.deepEqual(there.add(missing), missing); // all of it was new
 * assert.deepEqual(there.versions(), here.versions());
 * ```
 */
export class Sequences<T> {
  readonly #sequences = new Map<string, Sequence<T>>();

  #of(origin: string): Sequence<T> {
    let sequence = this.#sequences.get(origin);
    if (sequence === undefined) {
      sequence = { values: new Map(), known: [] };
      this.#sequences.set(origin, sequence);
    }
    return sequence;
  }

  /**
   * Appends a value to a sequence, which must have no other writer.
   *
   * @returns the value's number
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
    const number = this.#of(origin).known.at(-1) ?? 0;
    this.add([[origin, number, [value]]]);
    return number;
  }

  /**
   * Adds values, and returns those whose numbers were new.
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
      const sequence = this.#of(origin);
      values.forEach((value, i) => {
        if (sequence.values.has(start + i)) return;
        sequence.values.set(start + i, value);
        appendRun(fresh, origin, start + i, [value]);
      });
      sequence.known = union(sequence.known, [start, start + values.length]);
    }
    return fresh;
  }

  /**
   * The known values of an origin that have these numbers.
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
    const { values } = this.#of(origin);
    for (const n of numbers) {
      if (values.has(n)) appendRun(runs, origin, n, [values.get(n)!]);
    }
    return runs;
  }

  /**
   * Whether a value of an origin is known, but not all before it.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { Sequences } from "glomers";
   *
   * const log = new Sequences<string>();
   * log.add([["n0", 1, ["b"]]]);
   * assert.ok(log.hasHole("n0"));
   * log.add([["n0", 0, ["a"]]]);
   * assert.ok(!log.hasHole("n0"));
   * ```
   */
  hasHole(origin: string): boolean {
    const known = this.#sequences.get(origin)?.known ?? [];
    return known[0] > 0 || known.length > 2;
  }

  /**
   * The version vector of all known values: a snapshot, and cheap.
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
    return Object.fromEntries(
      this.#sequences.entries().map(([origin, { known }]) => [origin, known]),
    );
  }

  /**
   * Whether a replica with this vector has values that are missing here.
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
   * Counts the values of a version vector that are missing here.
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
    for (const [origin, ranges] of Object.entries(theirs)) {
      const gaps = difference(ranges, this.#sequences.get(origin)?.known ?? []);
      for (let i = 0; i < gaps.length; i += 2) count += gaps[i + 1] - gaps[i];
    }
    return count;
  }

  /**
   * The values that a replica with this vector lacks, lower numbers first.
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
      const offered = among
        ? intersection(known, rangesIn(among, origin))
        : known;
      const lacking = difference(offered, rangesIn(theirs, origin));
      for (let i = 0; i < lacking.length && room > 0; i += 2) {
        const end = Math.min(lacking[i + 1], lacking[i] + room);
        room -= end - lacking[i];
        const run: Run<T> = [origin, lacking[i], []];
        for (let n = lacking[i]; n < end; n++) run[2].push(values.get(n)!);
        runs.push(run);
      }
    }
    return runs;
  }
}
