/**
 * Write cycles where it is open which writes count: the reads of a key may
 * contradict each other, and a transaction of unknown fate may have been undone.
 *
 * Read uncommitted lets others see what is undone, and perhaps done again later.
 * So a few reads that contradict the others are no fault of the order of writes.
 * If many do, that explains nothing, and the longest count.
 *
 * @module
 */
import { components, EdgeList, Graph } from "../../dependencies/graph.ts";
import { impliedBy } from "../../dependencies/consistency_models.ts";
import { findCycles, Rel } from "../../dependencies/cycles.ts";
import { Status } from "../../findings/anomalies.ts";
import { type CheckResult } from "../../result.ts";
import { type ListVersions, NOBODY, startsWith } from "./versions.ts";
import { addTimeOrders } from "../result.ts";
import { NIL } from "../transactions.ts";

/** How many choices are tried, and how many transactions they may cost. */
const CHOICES = 256;
const EFFORT = 20_000_000;

type Orders = readonly (readonly number[])[];

/** So many reads, and such a share of all, do not show what was undone. */
const MANY = 10;
const SHARE = 0.05;

/** Each append comes after the one before. */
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

/** Why the write cycles of the longest reads may be none. */
export interface Choice {
  /** How many keys contradict themselves. */
  readonly keys: number;
  /** Whether so much is contradicted that the longest reads count. */
  readonly isLongestRight: boolean;
}

/** Whether what is asked for lets others see what is undone. */
export const showsUndone = (prohibited: ReadonlySet<string>): boolean =>
  prohibited.has("G0") && !prohibited.has("G1a");

/**
 * Takes to be right what all orders have in common that may be: write cycles
 * are certain then.
 */
export function keepCertainOrders(lists: ListVersions): void {
  for (const [k, orders] of candidateOrders(lists)) {
    lists.reorder(k, commonFront(orders));
  }
}

/**
 * Leaves out, if there is a write cycle, whose fate is unknown; and takes those
 * orders to be right that make no write cycle, if there are any.
 *
 * @param prohibited see {@linkcode addTimeOrders}
 * @returns undefined if there is no write cycle by the longest reads
 */
export function chooseOrders(
  lists: ListVersions,
  prohibited: ReadonlySet<string>,
): Choice | undefined {
  const isWrong = () => {
    const graph = writeGraph(lists, prohibited);
    return components(graph, ~0).sizes.some((size) => size > 1);
  };
  if (!isWrong()) return undefined;
  const seen = contradictions(lists);
  if (weigh(lists, seen).isMuch) {
    return { keys: seen.size, isLongestRight: true };
  }
  lists.forgetUnknown();
  const choices = [...contradictions(lists)];
  const keys = choices.length;
  const longest = choices.map(([k]) => [k, [...lists.orders[k]]] as const);
  const choose = (orders: Iterable<readonly [number, readonly number[]]>) => {
    for (const [k, order] of orders) lists.reorder(k, order);
    return !isWrong();
  };
  if (keys === 0 || !isWrong()) return { keys, isLongestRight: false };
  if (choose(weigh(lists, new Map(choices)).likeliest)) {
    return { keys, isLongestRight: false };
  }
  const count = choices.reduce((n, [, orders]) => n * orders.length, 1);
  const tries = Math.min(count, CHOICES, EFFORT / (lists.txns.count + 1));
  for (let i = 0; i < tries; i++) {
    let rest = i;
    const isRight = choose(choices.map(([k, orders]) => {
      const order = orders[rest % orders.length];
      rest = Math.floor(rest / orders.length);
      return [k, order];
    }));
    if (isRight) return { keys, isLongestRight: false };
  }
  choose(longest);
  return { keys, isLongestRight: true };
}

/**
 * Keys whose reads contradict each other, each with the orders that may be
 * right. Where only what was undone does, the others get theirs without it.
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
 * Those of these write cycles that are none if what has an unknown fate was
 * undone, where that must not be seen. Afterwards that is left out.
 */
export function perhapsUndone(
  lists: ListVersions,
  prohibited: ReadonlySet<string>,
  types: Iterable<string>,
): ReadonlySet<string> {
  const found = [...types].filter((type) => type.startsWith("G0"));
  const isExcused = found.length === 0 || showsUndone(prohibited);
  if (isExcused || !lists.forgetUnknown()) return new Set();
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

/** The reads that show anything, without what was aborted. */
function* shownOrders(lists: ListVersions): Generator<[number, number[]]> {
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
 * The order of each key that most reads agree with, and whether many reads do
 * not.
 */
function weigh(
  lists: ListVersions,
  choices: ReadonlyMap<number, Orders>,
): { likeliest: Map<number, readonly number[]>; isMuch: boolean } {
  const votes = new Map<number, number[]>();
  let reads = 0;
  let disputed = 0;
  for (const [k, read] of shownOrders(lists)) {
    reads++;
    const orders = choices.get(k);
    if (orders === undefined) continue;
    disputed++;
    const all = votes.getOrInsertComputed(k, () => orders.map(() => 0));
    orders.forEach((order, i) => all[i] += isFront(read, order) ? 1 : 0);
  }
  const likeliest = new Map<number, readonly number[]>();
  for (const [k, all] of votes) {
    const most = Math.max(...all);
    disputed -= most;
    likeliest.set(k, choices.get(k)?.[all.indexOf(most)] ?? []);
  }
  return { likeliest, isMuch: disputed > MANY && disputed > SHARE * reads };
}

/** By key the longest reads, without what was aborted, where there are more. */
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
  for (const [k, order] of shownOrders(lists)) {
    if (suspect[k] === 0) continue;
    const orders = result.getOrInsertComputed(k, () => []);
    if (orders.length > CHOICES) {
      // So many that they are not tried: what they have in common will do.
      orders[CHOICES] = commonFront([orders[CHOICES], order]);
      continue;
    }
    if (orders.some((other) => isFront(order, other))) continue;
    const rest = orders.filter((other) => !isFront(other, order));
    orders.splice(0, Infinity, ...rest, order);
  }
  return result;
}

const isFront = (a: readonly number[], b: readonly number[]) =>
  a.length <= b.length && a.every((v, i) => v === b[i]);

function commonFront(orders: Orders): number[] {
  const [first, ...others] = orders;
  const length = first.findIndex((v, i) => others.some((it) => it[i] !== v));
  return first.slice(0, length < 0 ? first.length : length);
}

/** Adds the chosen orders to a result, and Maelstrom's verdict if it differs. */
export function withChoice(
  result: CheckResult,
  { keys, isLongestRight }: Choice,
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
