/**
 * Summarizes the rates at which two versions of the fuzzer find the same bugs.
 *
 * @module
 */
import { Random } from "@glomers/common/random";

/** The result of one search, with its CPU time. */
export interface Sample {
  readonly failures: number;
  readonly seconds: number;
}

/** The working tree, and the release with which it is compared. */
type Side = "ours" | "theirs";

/** The searches for one bug, with one sample per seed. */
export interface BugSamples extends Readonly<Record<Side, readonly Sample[]>> {
  readonly name: string;
}

interface RateSummary {
  /** The geometric means over the bugs, in failures per CPU second. */
  readonly rates: Readonly<Record<Side, number>>;
  /** The 95% bootstrap interval of their ratio. */
  readonly interval: readonly [number, number];
  /** The numbers of bugs that most seeds find. */
  readonly found: Readonly<Record<Side, number>>;
  /** The bugs that the other side finds with no seed. */
  readonly only: Readonly<Record<Side, readonly string[]>>;
}

/** The number of failures that a missed bug counts as, since 0 has no logarithm. */
const MISSED = 0.5;
const RESAMPLES = 2000;

const sum = (values: readonly number[]): number =>
  values.reduce((a, b) => a + b, 0);

export const pooled = (samples: readonly Sample[]): Sample => ({
  failures: sum(samples.map(({ failures }) => failures)),
  seconds: sum(samples.map(({ seconds }) => seconds)),
});

function meanRate(bugs: readonly BugSamples[], side: Side): number {
  const logarithms = bugs.map((bug) => pooled(bug[side]))
    .map(({ failures, seconds }) => Math.log((failures || MISSED) / seconds));
  return Math.exp(sum(logarithms) / bugs.length);
}

/** Resamples the bugs, so the interval also covers the choice of bugs. */
function bootstrap(bugs: readonly BugSamples[]): [number, number] {
  const random = new Random("bootstrap");
  const ratios = Float64Array.from({ length: RESAMPLES }, () => {
    const drawn = bugs.map(() => random.pick(bugs));
    return meanRate(drawn, "ours") / meanRate(drawn, "theirs");
  }).sort();
  const tail = RESAMPLES / 40;
  return [ratios[tail], ratios[RESAMPLES - 1 - tail]];
}

const hits = (samples: readonly Sample[]): number =>
  samples.filter(({ failures }) => failures > 0).length;

const bySide = <T>(of: (side: Side, other: Side) => T): Record<Side, T> => ({
  ours: of("ours", "theirs"),
  theirs: of("theirs", "ours"),
});

export function summarizeRates(bugs: readonly BugSamples[]): RateSummary {
  return {
    rates: bySide((side) => meanRate(bugs, side)),
    interval: bootstrap(bugs),
    found: bySide((side) =>
      bugs.filter((bug) => hits(bug[side]) > bug[side].length / 2).length
    ),
    only: bySide((side, other) =>
      bugs.filter((bug) => hits(bug[side]) > 0 && hits(bug[other]) === 0)
        .map(({ name }) => name)
    ),
  };
}
