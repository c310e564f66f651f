/**
 * Checks for write cycles when the version order is ambiguous, either because
 * the reads of a key contradict each other or because an indeterminate
 * transaction may have been rolled back.
 *
 * Read uncommitted allows reads of writes that are later rolled back and
 * possibly retried. A few contradictory reads therefore do not prove that the
 * writes were misordered. If many reads are contradictory, rollbacks are not a
 * plausible explanation, and the longest read of each key determines its
 * version order.
 *
 * @module
 */
import { components, EdgeList, Graph } from "../../dependencies/graph.ts";
import { impliedBy } from "../../dependencies/consistency_models.ts";
import { findCycles, Rel } from "../../dependencies/cycles.ts";
import { Status } from "../../../findings/anomalies.ts";
import { type CheckResult } from "../../../findings/result.ts";
import { type ListVersions, NOBODY, startsWith } from "./versions.ts";
import { addTimeOrders } from "../result.ts";
import { NIL } from "../transactions.ts";

/** The maximum number of combinations of version orders that are tried. */
const MAX_CHOICES = 256;
/** The maximum number of transactions visited across all combinations. */
const MAX_WORK = 20_000_000;

type Orders = readonly (readonly number[])[];

/**
 * Contradictory reads are not attributed to rollbacks if there are more than
 * `MAX_DISPUTED_READS` of them and their fraction of all reads exceeds
 * `MAX_DISPUTED_SHARE`.
 */
const MAX_DISPUTED_READS = 10;
const MAX_DISPUTED_SHARE = 0.05;

/**
 * Adds a write-write (ww) edge between the writers of consecutive appends to
 * each key.
 */
export function addWriteOrder(lists: ListVersions, edges: EdgeList): void {
  const { count, start, isWrite, version } = lists.txns;
  for (let t = 0; t < count; t++) {
    if (lists.isPossible[t] === 0) continue;
    for (let m = start[t]; m < start[t + 1]; m++) {
      if (isWrite[m] === 0) continue;
      const before = lists.previousPossible(version[m]);
      const writer = before === NIL ? NOBODY : lists.writer[before];
      if (writer !== NOBODY && writer !== t) edges.push(writer, t, Rel.ww);
    }
  }
}

/**
 * The outcome of searching for other version orders, which happens when the
 * orders inferred from the longest reads produce a write cycle.
 */
export interface OrderChoice {
  /** The number of keys with contradictory reads. */
  readonly keys: number;
  /**
   * Whether the orders inferred from the longest reads were kept, because there
   * were too many contradictions or no alternative avoided a cycle.
   */
  readonly isLongestRight: boolean;
}

/** Checks whether the model allows reads of writes that were rolled back. */
export const permitsAbortedReads = (prohibited: ReadonlySet<string>): boolean =>
  prohibited.has("G0") && !prohibited.has("G1a");

/**
 * Reduces each key's version order to the common prefix of its candidate
 * orders, so that any remaining write cycle exists regardless of which
 * candidate is correct.
 */
export function keepCertainOrders(lists: ListVersions): void {
  for (const [k, orders] of candidateOrders(lists)) {
    lists.reorder(k, commonPrefix(orders));
  }
}

/**
 * Tries to eliminate write cycles, first by treating indeterminate transactions
 * as aborted and then by choosing other version orders for keys with
 * contradictory reads.
 *
 * @param prohibited the anomalies that the requested models forbid
 * @returns undefined if the longest reads produce no write cycle
 */
export function chooseOrders(
  lists: ListVersions,
  prohibited: ReadonlySet<string>,
): OrderChoice | undefined {
  const hasWriteCycle = () => {
    const graph = writeGraph(lists, prohibited);
    return components(graph, ~0).sizes.some((size) => size > 1);
  };
  if (!hasWriteCycle()) return undefined;
  const seen = contradictions(lists);
  if (countVotes(lists, seen).isMuch) {
    return { keys: seen.size, isLongestRight: true };
  }
  lists.abortIndeterminate();
  const choices = [...contradictions(lists)];
  const keys = choices.length;
  const longest = choices.map(([k]) => [k, [...lists.orders[k]]] as const);
  const choose = (orders: Iterable<readonly [number, readonly number[]]>) => {
    for (const [k, order] of orders) lists.reorder(k, order);
    return !hasWriteCycle();
  };
  if (keys === 0 || !hasWriteCycle()) return { keys, isLongestRight: false };
  if (choose(countVotes(lists, new Map(choices)).likeliest)) {
    return { keys, isLongestRight: false };
  }
  const count = choices.reduce((n, [, orders]) => n * orders.length, 1);
  const tries = Math.min(count, MAX_CHOICES, MAX_WORK / (lists.txns.count + 1));
  for (let i = 0; i < tries; i++) {
    let rest = i;
    const isAcyclic = choose(choices.map(([k, orders]) => {
      const order = orders[rest % orders.length];
      rest = Math.floor(rest / orders.length);
      return [k, order];
    }));
    if (isAcyclic) return { keys, isLongestRight: false };
  }
  choose(longest);
  return { keys, isLongestRight: true };
}

/**
 * Returns the candidate orders of each key whose reads contradict each other.
 * If a key's reads differ only in aborted appends, those appends are removed
 * from its version order and the key is omitted from the result.
 */
function contradictions(lists: ListVersions): ReadonlyMap<number, Orders> {
  const candidates = candidateOrders(lists);
  for (const [k, orders] of candidates) {
    if (orders.length > 1) continue;
    lists.reorder(k, orders[0]);
    candidates.delete(k);
  }
  return candidates;
}

/**
 * Returns the types of write cycle that would disappear if all indeterminate
 * transactions had aborted. The result is empty if the model allows aborted
 * reads. As a side effect, this function may mark those transactions as aborted
 * in `lists`.
 */
export function perhapsUndone(
  lists: ListVersions,
  prohibited: ReadonlySet<string>,
  types: Iterable<string>,
): ReadonlySet<string> {
  const found = [...types].filter((type) => type.startsWith("G0"));
  const isExcused = found.length === 0 || permitsAbortedReads(prohibited);
  if (isExcused || !lists.abortIndeterminate()) return new Set();
  const { cycles } = findCycles(writeGraph(lists, prohibited));
  return new Set(found).difference(impliedBy(cycles.map(({ type }) => type)));
}

function writeGraph(
  lists: ListVersions,
  prohibited: ReadonlySet<string>,
): Graph {
  const edges = new EdgeList();
  addWriteOrder(lists, edges);
  addTimeOrders(lists.txns, edges, prohibited, lists.isPossible);
  return Graph.of(lists.txns.count, edges);
}

/**
 * Yields the key and elements of each non-empty read, without aborted appends.
 */
function* observedOrders(lists: ListVersions): Generator<[number, number[]]> {
  const { count, start, isWrite, key, status, list } = lists.txns;
  for (let t = 0; t < count; t++) {
    if (status[t] !== Status.ok) continue;
    for (let m = start[t]; m < start[t + 1]; m++) {
      if (isWrite[m] === 1 || list[m] === list[m + 1]) continue;
      const order = [...new Set(lists.read(m))]
        .filter((v) => lists.possibleWriter(v) !== NOBODY);
      yield [key[m], order];
    }
  }
}

/**
 * Returns, for each key, the order that agrees with the most reads. Also
 * reports whether too many reads disagree with those orders.
 */
function countVotes(
  lists: ListVersions,
  choices: ReadonlyMap<number, Orders>,
): { likeliest: Map<number, readonly number[]>; isMuch: boolean } {
  const votes = new Map<number, number[]>();
  let reads = 0;
  let disputed = 0;
  for (const [k, read] of observedOrders(lists)) {
    reads++;
    const orders = choices.get(k);
    if (orders === undefined) continue;
    disputed++;
    const counts = votes.getOrInsertComputed(k, () => orders.map(() => 0));
    orders.forEach((order, i) => counts[i] += isPrefix(read, order) ? 1 : 0);
  }
  const likeliest = new Map<number, readonly number[]>();
  for (const [k, counts] of votes) {
    const most = Math.max(...counts);
    disputed -= most;
    likeliest.set(k, choices.get(k)?.[counts.indexOf(most)] ?? []);
  }
  return {
    likeliest,
    isMuch: disputed > MAX_DISPUTED_READS &&
      disputed > MAX_DISPUTED_SHARE * reads,
  };
}

/**
 * Returns the candidate orders of each key whose reads are not all prefixes of
 * its longest read. A candidate is a read, with aborted appends removed, that
 * is not a prefix of another read.
 */
function candidateOrders(
  lists: ListVersions,
): Map<number, number[][]> {
  const { count, start, isWrite, key, status, list, elements, keys } =
    lists.txns;
  const suspect = new Uint8Array(keys.length);
  for (let t = 0; t < count; t++) {
    if (status[t] !== Status.ok) continue;
    for (let m = start[t]; m < start[t + 1]; m++) {
      const length = list[m + 1] - list[m];
      const longest = lists.longest[key[m]];
      if (isWrite[m] === 1 || length === 0) continue;
      if (startsWith(elements, list[longest], list[m], length)) continue;
      suspect[key[m]] = 1;
    }
  }
  const result = new Map<number, number[][]>();
  if (!suspect.includes(1)) return result;
  for (const [k, order] of observedOrders(lists)) {
    if (suspect[k] === 0) continue;
    const orders = result.getOrInsertComputed(k, () => []);
    if (orders.length > MAX_CHOICES) {
      // There are too many candidates to try, so merge all further candidates
      // into one entry that holds their common prefix.
      orders[MAX_CHOICES] = commonPrefix([orders[MAX_CHOICES], order]);
      continue;
    }
    if (orders.some((other) => isPrefix(order, other))) continue;
    const rest = orders.filter((other) => !isPrefix(other, order));
    orders.splice(0, Infinity, ...rest, order);
  }
  return result;
}

const isPrefix = (a: readonly number[], b: readonly number[]) =>
  a.length <= b.length && a.every((v, i) => v === b[i]);

function commonPrefix(orders: Orders): number[] {
  const [first, ...others] = orders;
  const length = first.findIndex((v, i) =>
    others.some((other) => other[i] !== v)
  );
  return first.slice(0, length < 0 ? first.length : length);
}

/**
 * Adds information about the chosen version orders to a result. An invalid
 * result gets a note if the longest reads were assumed to be correct. Any other
 * result records that Maelstrom would report the history as invalid.
 */
export function withChoice(
  result: CheckResult,
  { keys, isLongestRight }: OrderChoice,
): CheckResult {
  const { ignores = [] } = result.asMaelstrom ?? {};
  if (result.valid !== false) {
    const why = keys > 0
      ? "which of several contradictory reads is right"
      : "that indeterminate transactions may have been aborted";
    return {
      ...result,
      asMaelstrom: { valid: false, ignores: [...ignores, why] },
    };
  }
  if (!isLongestRight) return result;
  const note = `The reads of ${keys} keys contradict each other. The longest ` +
    `read of each key is assumed to be right.`;
  return { ...result, notes: [...result.notes ?? [], note] };
}
