/**
 * Decides whether the pushes and pops of a stack's elements can be nested
 * (Abdulla, Grahn, Jonsson, Krishna and Mishra, "Efficient Linearizability
 * Monitoring", PLDI 2025).
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type Numbered } from "../models/empty_takes.ts";
import { CoverageTree } from "./coverage_tree.ts";

/** An element that is definitely on the stack from `pushEnd` to `popBegin`. */
export interface Lifetime {
  readonly push: Numbered;
  readonly pop: Numbered | undefined;
  readonly pushEnd: number;
  /** The start of the pop, or Infinity if there is no pop. */
  readonly popBegin: number;
  /** The end of the pop, or Infinity if there is no completed pop. */
  readonly popEnd: number;
}

/** A maximal period in which one of a group of elements is always present. */
export interface Segment {
  readonly from: number;
  readonly until: number;
  /** The latest time at which the group's bottom element can be popped. */
  readonly deadline: number;
}

export interface Nesting {
  /**
   * The segments in order of start, each followed by those that it contains.
   */
  readonly segments: readonly Segment[];
  /** The elements of a segment that has no possible bottom element, if any. */
  readonly conflict: readonly Lifetime[] | undefined;
}

/**
 * Returns the lifetimes in order of `pushEnd`. An element whose push and pop
 * overlap is omitted, because it can be popped right after it is pushed.
 */
export function lifetimesOf(
  pushes: ReadonlyMap<string | null, Numbered>,
  pops: ReadonlyMap<string | null, Numbered>,
): Lifetime[] {
  const lifetimes: Lifetime[] = [];
  for (const [element, push] of pushes) {
    const pop = pops.get(element);
    const pushEnd = push.end ?? Infinity;
    const popBegin = pop?.begin ?? Infinity;
    if (popBegin <= pushEnd) continue;
    const popEnd = pop?.end ?? Infinity;
    lifetimes.push({ push, pop, pushEnd, popBegin, popEnd });
  }
  return lifetimes.sort((a, b) => a.pushEnd - b.pushEnd);
}

/**
 * Nests the elements from the bottom up. The stack is never empty during a
 * segment, so one element must stay at the bottom throughout: its push must
 * begin before the segment, and its pop must end after it. Removing such an
 * element does not change the verdict, so the function removes the bottom of
 * the first segment until no element is left.
 *
 * Each removal takes O(log n) time, plus a scan of the pushes that overlap a
 * push in progress at the start of the segment. The worst case is quadratic.
 *
 * @param lifetimes the elements, in order of `pushEnd`
 */
export function nest(lifetimes: readonly Lifetime[]): Nesting {
  const presence = new Presence(lifetimes);
  const earliestPushFrom = new Float64Array(lifetimes.length + 1).fill(
    Infinity,
  );
  for (let i = lifetimes.length - 1; i >= 0; i--) {
    const { begin } = lifetimes[i].push;
    earliestPushFrom[i] = Math.min(begin, earliestPushFrom[i + 1]);
  }
  const isRemoved = new Uint8Array(lifetimes.length);
  const segments: Segment[] = [];
  for (const [first, { pushEnd: from }] of lifetimes.entries()) {
    while (!isRemoved[first]) {
      const until = presence.firstGapAfter(from);
      let bottom: number | undefined;
      let deadline = -Infinity;
      for (let i = first; earliestPushFrom[i] <= from; i++) {
        const { push, pushEnd, popEnd } = lifetimes[i];
        if (pushEnd >= until) break;
        if (isRemoved[i] || push.begin > from || popEnd <= deadline) continue;
        bottom = i;
        deadline = popEnd;
      }
      if (bottom === undefined || deadline < until) {
        const conflict = lifetimes.filter(({ pushEnd }, i) =>
          !isRemoved[i] && pushEnd < until
        );
        return { segments, conflict };
      }
      segments.push({ from, until, deadline });
      isRemoved[bottom] = 1;
      presence.remove(lifetimes[bottom]);
    }
  }
  return { segments, conflict: undefined };
}

/** The times at which at least one of some elements is definitely present. */
class Presence {
  /**
   * The sorted starts of the pops, which are the only times when a gap opens.
   */
  readonly #times: Float64Array;
  readonly #coverage: CoverageTree;

  constructor(lifetimes: readonly Lifetime[]) {
    this.#times = new Float64Array(lifetimes.map(({ popBegin }) => popBegin))
      .sort();
    this.#coverage = new CoverageTree(lifetimes.length);
    for (const lifetime of lifetimes) this.#cover(lifetime, 1);
  }

  remove(lifetime: Lifetime): void {
    this.#cover(lifetime, -1);
  }

  /** Returns the end of the segment that contains `time`. */
  firstGapAfter(time: number): number {
    return this.#times[this.#coverage.firstUncovered(this.#position(time))];
  }

  #cover({ pushEnd, popBegin }: Lifetime, amount: number): void {
    const from = this.#position(pushEnd);
    this.#coverage.add(from, this.#position(popBegin), amount);
  }

  #position(time: number): number {
    const times = this.#times;
    return countLeading(times.length, (i) => times[i] < time);
  }
}
