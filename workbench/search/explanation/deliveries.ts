/**
 * Finds the events that put a value where it was read, or that stored it twice.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { sameJson, stringifyJson } from "@glomers/common";
import { partAt, stateAt, type VariableChange } from "@glomers/cluster";
import { type MessageIndex } from "./message_index.ts";
import { type Moment } from "./moments.ts";
import { type FailureFacts } from "./scores.ts";
import { overlaps, startsNode } from "./state_changes.ts";
import { contains } from "./symptom.ts";

/** The number of messages over which a value is followed. */
const MAX_HOPS = 3;
/** The number of additions of one value to lists that are examined. */
const MAX_ADDITIONS = 50;

/** The two events that added equal elements to one list of one node. */
export interface DoubleStore {
  readonly first: Moment;
  readonly second: Moment;
  readonly variable: string;
}

/** Returns what a node handled from its last start up to and including a moment. */
function pastOf(moment: Moment, index: MessageIndex): Moment[] {
  const own = index.moments.slice(0, moment.index + 1)
    .filter(({ node, loss }) => node === moment.node && loss === undefined);
  return own.slice(Math.max(0, own.findLastIndex(startsNode)));
}

/**
 * Follows an affected value from the last answer that has it back to a client.
 * At each node, the first message whose value was stored counts, and no copy. For
 * a duplicate, the nearest node that received the value twice adds the repetition.
 */
export function deliveriesOf({ index, symptom }: FailureFacts): Moment[] {
  const carries = (moment: Moment, value: RegExp) =>
    value.test(index.payloadOf(moment));
  const repetitions: Moment[] = [];
  const firsts = symptom.values.flatMap((value) => {
    const stores = (moment: Moment) =>
      index.changesIn(moment).some(({ after }) => contains(after, value));
    const hops: Moment[] = [];
    let arrival = symptom.exchanges.findLast((moment) =>
      isClient(moment.node) && carries(moment, value)
    );
    while (arrival?.message && hops.length < MAX_HOPS) {
      const origin = index.originOf(arrival.message);
      if (origin === undefined || isClient(origin.node)) break;
      const carriers = pastOf(origin, index).filter((moment) =>
        carries(moment, value)
      );
      // Without variables, any of the deliveries may have been stored.
      const [first, second] = carriers.some(stores)
        ? carriers.filter(stores)
        : carriers;
      if (second && symptom.isRepetition) repetitions.push(second);
      arrival = first;
      if (arrival !== undefined) hops.push(arrival);
    }
    return hops;
  });
  return [...firsts.slice(0, MAX_HOPS), ...repetitions.slice(0, 1)];
}

/**
 * Finds a list that stored one request twice, and kept both copies until the
 * failure or a restart. The request must have introduced a value of the finding.
 */
export function doubleStoreOf(
  { index, symptom: { values, namedValues, end } }: FailureFacts,
): DoubleStore | undefined {
  const moments = index.moments.filter(({ time }) => time <= end);
  const isAffected = ({ source }: RegExp) =>
    Number(values.some((value) => value.source === source));
  for (
    const value of namedValues.toSorted((a, b) => isAffected(b) - isAffected(a))
  ) {
    const request = moments.find((moment) =>
      value.test(index.payloadOf(moment))
    );
    if (request === undefined) continue;
    // The result of a read has the value too, but not the other arguments.
    const numbers = numbersIn(index.payloadOf(request));
    const addsRequest = ({ path, before, after }: VariableChange) =>
      before === undefined && typeof path.at(-1) === "number" &&
      numbers.isSubsetOf(numbersIn(stringifyJson(after)));
    const additions = moments.values().flatMap((second) =>
      index.changesIn(second).filter(addsRequest).map((change) => ({
        second,
        change,
      }))
    );
    for (const { second, change } of additions.take(MAX_ADDITIONS)) {
      const first = earlierStore(second, change, value, index);
      if (first === undefined || !holdsTwice(second, change, index)) continue;
      const later = moments.slice(second.index).filter(({ node }) =>
        node === second.node
      );
      const last = later.find((_, i) =>
        i + 1 === later.length || startsNode(later[i + 1])
      );
      if (last && holdsTwice(last, change, index)) {
        return { first, second, variable: `${change.path[0]}` };
      }
    }
  }
  return undefined;
}

const numbersIn = (text: string): Set<string> => new Set(text.match(/\d+/g));

/** Returns whether a list has several copies of an added element after a moment. */
function holdsTwice(
  moment: Moment,
  { path, after }: VariableChange,
  index: MessageIndex,
): boolean {
  const steps = pastOf(moment, index).flatMap(({ steps }) => steps);
  const list = partAt(
    stateAt(steps, moment.node, steps.length),
    path.slice(0, -1),
  );
  return Array.isArray(list) &&
    list.filter((element) => sameJson(element, after)).length > 1;
}

/** Returns the last earlier moment that put an added element into the same list. */
function earlierStore(
  moment: Moment,
  added: VariableChange,
  value: RegExp,
  index: MessageIndex,
): Moment | undefined {
  const element = stringifyJson(added.after);
  const stores = ({ path, after }: VariableChange) =>
    overlaps(path, added.path.slice(0, -1)) &&
    contains(after, value) &&
    // An element that replaces another one is recorded field by field.
    (path.length > added.path.length || stringifyJson(after).includes(element));
  return pastOf(moment, index).slice(0, -1).findLast((earlier) =>
    index.changesIn(earlier).some(stores)
  );
}
