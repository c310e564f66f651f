/**
 * Checks that a majority of the nodes keeps serving clients during a partition.
 * The fraction of successful requests cannot show this, because a cluster
 * without failover still serves the clients of its isolated leader.
 *
 * @module
 */
import { list, plain, say } from "../findings/sentence.ts";
import { eventStep } from "../findings/steps.ts";
import { type History, type Op, type Pair, pairs } from "../history.ts";
import { type CheckResult, withStricterFindings } from "../result.ts";
import { type FaultPeriod, faultPeriods } from "./faults.ts";
import { isServed } from "./recovery.ts";
import { failureStep, requestStep } from "./unanswered.ts";

const NS_PER_SECOND = 1e9;

/** The number of unserved requests that counts as evidence of an outage. */
const MIN_REQUESTS = 3;

/** For each node, the nodes whose messages a partition drops. */
type Grudge = Readonly<Record<string, readonly string[] | undefined>>;

/**
 * Returns a majority whose members can all reach each other and no other node,
 * or undefined if the partition leaves no such group.
 */
function majorityOf(
  grudge: Grudge,
  nodes: readonly string[],
): string[] | undefined {
  const reachableFrom = (node: string) =>
    nodes.filter((other) => !grudge[node]?.includes(other));
  return nodes.map(reachableFrom).find((group) =>
    2 * group.length > nodes.length &&
    group.every((member) => reachableFrom(member).join() === group.join())
  );
}

const endOf = ({ end }: FaultPeriod): number => end?.time ?? Infinity;

const overlap = (a: FaultPeriod, b: FaultPeriod): boolean =>
  a.begin.time < endOf(b) && b.begin.time < endOf(a);

/** The links that a partition blocks, and the time at which it ends. */
interface Partition {
  readonly grudge: Grudge;
  readonly end: number;
}

/**
 * Returns the partition that a fault starts, unless another kind of fault
 * overlaps it and may legitimately stop the majority. A fault script cuts one
 * link at a time, so its partition lasts from the last cut to the first heal.
 */
function partitionOf(
  period: FaultPeriod,
  periods: readonly FaultPeriod[],
): Partition | undefined {
  if (period.f !== "start-partition" && period.f !== "cut") return undefined;
  const others = periods.filter((other) =>
    other !== period && overlap(other, period)
  );
  if (period.f === "start-partition") {
    if (others.length > 0) return undefined;
    return { grudge: period.begin.value as Grudge, end: endOf(period) };
  }
  const isLastCut = others.every(({ f, begin }) =>
    f === "cut" && begin.index < period.begin.index
  );
  if (!isLastCut) return undefined;
  const cuts = [...others, period];
  const grudge: Record<string, string[]> = {};
  for (const { begin } of cuts) {
    const [a, b] = begin.value as [string, string];
    (grudge[a] ??= []).push(b);
    (grudge[b] ??= []).push(a);
  }
  return { grudge, end: Math.min(...cuts.map(endOf)) };
}

/** A partition during which the majority served no request after the limit. */
interface Outage {
  readonly begin: Op;
  readonly majority: readonly string[];
  readonly requests: readonly Required<Pair>[];
}

function findOutages(
  history: History,
  nodes: readonly string[],
  within: number,
): Outage[] {
  const periods = faultPeriods(history);
  const operations = pairs(history);
  return periods.flatMap((period) => {
    const { begin } = period;
    const partition = partitionOf(period, periods);
    if (partition === undefined) return [];
    const majority = majorityOf(partition.grudge, nodes);
    if (majority === undefined) return [];
    const requests = operations.flatMap(({ invoke, complete }) => {
      const isRelevant = complete !== undefined &&
        majority.some((node) => node === invoke.node) &&
        invoke.time >= begin.time + within * NS_PER_SECOND &&
        complete.time < partition.end;
      return isRelevant ? [{ invoke, complete }] : [];
    });
    const isOutage = requests.length >= MIN_REQUESTS &&
      !requests.some(({ complete }) => isServed(complete));
    return isOutage ? [{ begin, majority, requests }] : [];
  });
}

/**
 * Checks that a majority that a partition separates from the other nodes serves
 * requests after a time limit.
 *
 * @param within the time limit in seconds, or undefined to skip the check
 */
export function checkFailover(
  history: History,
  nodes: readonly string[],
  within: number | undefined,
): CheckResult {
  const validResult: CheckResult = { valid: true };
  if (within === undefined) return validResult;
  const outages = findOutages(history, nodes, within);
  if (outages.length === 0) return validResult;

  const [{ begin, majority, requests }] = outages;
  const [{ invoke, complete }] = requests;
  const names = list(majority);
  const others = list(nodes.filter((node) => !majority.includes(node)));
  const type = "unavailable";
  const operations = requests.map(({ complete }) => complete.index);
  const details = [
    `failover: ${plain(names)} served none of the ${requests.length} ` +
    `requests that they received after the first ${within} s of a partition`,
  ];
  return withStricterFindings(
    validResult,
    "whether a majority serves clients during a partition",
    {
      type,
      count: outages.length,
      operations,
      drafts: [{
        type,
        headline:
          say`${names} formed a majority but did not serve their clients`,
        steps: [
          eventStep(begin, say`A partition separated ${names} from ${others}.`),
          requestStep(invoke),
          failureStep(complete),
        ],
        operations,
        details,
      }],
    },
  );
}
