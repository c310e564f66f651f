/** Counts over time. @module */

/** From a time on, in ms, so many. */
export type Step = readonly [at: number, count: number];

export interface Stretch {
  readonly start: number;
  readonly end: number;
}

/** How many stretches hold at each time; one that never ends holds for good. */
export function overlap(stretches: readonly Stretch[]): Step[] {
  const edges = stretches.flatMap(({ start, end }) =>
    end > start ? [[start, 1] as const, [end, -1] as const] : []
  ).toSorted(([a], [b]) => a - b);
  const steps: Step[] = [[0, 0]];
  let count = 0;
  for (const [at, by] of edges) {
    if (at === Infinity) break;
    count += by;
    if (steps.at(-1)?.[0] === at) steps.pop();
    steps.push([at, count]);
  }
  return steps;
}

/** Those that overlap are one. */
export function joined(stretches: readonly Stretch[]): Stretch[] {
  const all: Stretch[] = [];
  for (const it of stretches.toSorted((a, b) => a.start - b.start)) {
    const last = all.at(-1);
    if (last === undefined || it.start > last.end) all.push(it);
    else all.splice(-1, 1, { ...last, end: Math.max(last.end, it.end) });
  }
  return all;
}
