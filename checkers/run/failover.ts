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
    const { f, begin } = period;
    if (f !== "start-partition") return [];
    // Another fault may legitimately stop the majority.
    if (periods.some((other) => other !== period && overlap(other, period))) {
      return [];
    }
    const majority = majorityOf(begin.value as Grudge, nodes);
    if (majority === undefined) return [];
    const requests = operations.flatMap(({ invoke, complete }) => {
      const isRelevant = complete !== undefined &&
        majority.some((node) => node === invoke.node) &&
        invoke.time >= begin.time + within * NS_PER_SECOND &&
        complete.time < endOf(period);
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
    { type, count: outages.length, explanation: details, operations },
    "whether a majority serves clients during a partition",
    [{
      type,
      headline: say`${names} formed a majority but did not serve their clients`,
      steps: [
        eventStep(begin, say`A partition separated ${names} from ${others}.`),
        requestStep(invoke),
        failureStep(complete),
      ],
      operations,
      details,
    }],
  );
}
