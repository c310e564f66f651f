/**
 * Decides whether one version is clearly worse than another in a scenario.
 *
 * @module
 */
import { maxWaitOf, type Scenario } from "./scenario.ts";
import { type Metrics } from "./trial.ts";

type Metric = keyof Metrics;

/** A function that returns one version's results in a numbered trial. */
export type Trials = (number: number) => Promise<Metrics>;

/** A metric in the candidate's best trial and in the baseline's worst. */
export interface Regression {
  readonly metric: Metric;
  readonly candidate: number;
  readonly baseline: number;
}

/** The number of trials in which a difference must appear to count. */
const TRIALS = 3;
const SERVICE: readonly Metric[] = [
  "unacknowledged",
  "p50",
  "start",
  "restart",
];
/** The times that are cut short at the longest wait. */
const WAITS: readonly Metric[] = ["start", "restart", "converge"];
/** The metrics that grow with the number of updates that a version accepts. */
const COSTS: readonly Metric[] = ["lag", "converge", "storeRequests", "bytes"];

/** Returns the values above which each metric is clearly worse than a baseline. */
function limitsOf(
  { latency, jitter }: Scenario,
): Record<Metric, (baseline: number) => number> {
  const withMargin = (margin: number) => (value: number) =>
    1.5 * value + margin;
  // Nodes are probed once a second, so these times are less precise.
  const wait = withMargin(1000 + 2 * latency * (1 + jitter));
  return {
    unacknowledged: (percent) => 1.1 * percent + 3,
    p50: withMargin(50),
    p99: withMargin(250),
    lag: wait,
    start: wait,
    restart: wait,
    converge: wait,
    storeRequests: withMargin(200),
    bytes: withMargin(100_000),
  };
}

/**
 * Returns the metrics in which even the candidate's best trial is clearly worse
 * than the baseline's worst. Costs do not count if its service is clearly better.
 */
export async function findRegressions(
  scenario: Scenario,
  runCandidate: Trials,
  runBaseline: Trials,
): Promise<Regression[]> {
  const limits = limitsOf(scenario);
  const maxWait = maxWaitOf(scenario);
  let found = (Object.keys(limits) as Metric[])
    .map((metric) => ({ metric, candidate: Infinity, baseline: 0 }));
  for (let number = 0; number < TRIALS && found.length > 0; number++) {
    const ours = await runCandidate(number);
    const theirs = await runBaseline(number);
    const servesBetter = SERVICE
      .some((metric) => theirs[metric] > limits[metric](ours[metric])) ||
      WAITS.some((wait) => theirs[wait] >= maxWait && ours[wait] < maxWait);
    found = found
      .filter(({ metric }) => !(servesBetter && COSTS.includes(metric)))
      .map(({ metric, candidate, baseline }) => ({
        metric,
        candidate: Math.min(candidate, ours[metric]),
        baseline: Math.max(baseline, theirs[metric]),
      }))
      .filter(({ metric, candidate, baseline }) =>
        candidate > limits[metric](baseline)
      );
  }
  return found;
}

/** Checks for the loss of half of all updates, or a wait that never ended. */
export function isCollapse(
  scenario: Scenario,
  { metric, candidate, baseline }: Regression,
): boolean {
  if (metric === "unacknowledged") return candidate - baseline >= 50;
  return WAITS.includes(metric) &&
    candidate >= maxWaitOf(scenario);
}
