/**
 * Checks a list-append history against the consistent view model (PL-2+ in
 * Adya, Weak Consistency, MIT 1999) when the history contains unobserved
 * appends, which are appends that no read returned.
 *
 * The model forbids dependency cycles with a single read-write (rw) edge, and
 * whether such a cycle exists may depend on the order of the unobserved
 * appends. That order matters only within a strongly connected component of the
 * dependency graph, because appends in different components can be ordered
 * topologically without creating a cycle. Within each component, the check
 * tries every order, up to a limit.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { type Anomalies } from "../../../findings/anomalies.ts";
import {
  type Cycle,
  findCycles,
  Rel,
  type RelName,
} from "../../dependencies/cycles.ts";
import {
  components,
  cyclicComponents,
  EdgeList,
  Graph,
} from "../../dependencies/graph.ts";
import { describe, type Reason } from "../../dependencies/explain_cycles.ts";
import { happenedOf } from "./snapshots.ts";
import { type ListVersions, NOBODY, UNSEEN } from "./versions.ts";

/** The maximum number of orders that are tried per component. */
const MAX_ORDERS = 720;
/** The limit on the number of orders tried times the size of the component. */
const MAX_WORK = 1_000_000;

/** The prohibited cycle types, most severe first. */
const prohibited = ["G0", "G1c", "G-single-item"];

/** The transactions that made unobserved appends to a key. */
interface Unseen {
  readonly key: number;
  readonly txns: readonly number[];
}

/**
 * Checks whether some order of the unobserved appends avoids all prohibited
 * cycles. If there is no such order, adds a cycle to the anomalies.
 *
 * @param edges the known dependencies, which must not contain a prohibited
 * cycle
 * @param reason returns the reason for one of those dependencies
 * @returns undefined if there are too many orders to try
 */
export function hasConsistentView(
  lists: ListVersions,
  edges: EdgeList,
  anomalies: Anomalies,
  reason: (before: number, after: number, rel: RelName) => Reason,
): boolean | undefined {
  const { txns } = lists;
  const graph = Graph.of(txns.count, edges);
  const { ww, wr, rw } = Rel;
  const cyclic = cyclicComponents(components(graph, ww | wr | rw));
  if (cyclic.length === 0) return true;
  const unseen = unseenOf(lists);
  const places = new Int32Array(txns.count);
  let isKnown = true;
  for (const members of cyclic) {
    const placeOf = new Map(Array.from(members, (t, i) => [t, i]));
    const free = unseen.map(({ key, txns }): Unseen => ({
      key,
      txns: txns.flatMap((t) => placeOf.get(t) ?? []),
    })).filter(({ txns }) => txns.length > 1);
    if (free.length === 0) continue;
    const found = inEveryOrder(graph.restrict(members, places), free);
    if (found === "too many") isKnown = false;
    if (found === undefined || found === "too many") continue;
    const { type, steps, assumed } = found;
    const cycle = steps.map(({ from, to, rel }) => ({
      from: members[from],
      to: members[to],
      rel,
    }));
    const why = (before: number, after: number, rel: RelName) => {
      const pair = assumed.find(({ from, to }) =>
        rel === "ww" && members[from] === before && members[to] === after
      );
      if (pair === undefined) return reason(before, after, rel);
      const key = txns.keys[pair.key];
      const name = stringifyJson(key);
      return {
        key,
        format: (a: string, b: string) =>
          `both made unobserved appends to key ${name}, and ${a} is assumed to be ` +
          `first (assuming that ${b} was first also produces a prohibited cycle)`,
      };
    };
    anomalies.add(type, () => describe(txns, { type, steps: cycle }, why));
    return false;
  }
  return isKnown ? true : undefined;
}

/**
 * Returns the writers of unobserved appends, for each key that has more than
 * one such writer.
 */
function unseenOf(lists: ListVersions): Unseen[] {
  const { keys, keyOf, values } = lists.txns;
  const happened = happenedOf(lists);
  const writers = keys.map(() => new Set<number>());
  for (let v = 0; v < values.length; v++) {
    const writer = lists.writer[v];
    if (lists.place[v] !== UNSEEN || writer === NOBODY) continue;
    if (happened[writer] === 1) writers[keyOf[v]].add(writer);
  }
  return writers.map((txns, key) => ({ key, txns: [...txns] }))
    .filter(({ txns }) => txns.length > 1);
}

/** The assumption that `from` appended to the key before `to`. */
interface Assumption {
  readonly from: number;
  readonly to: number;
  readonly key: number;
}

type ConditionalCycle = Cycle & { readonly assumed: readonly Assumption[] };

/**
 * Tries every order of the writers. If every order produces a prohibited cycle,
 * returns the least severe of those cycles. Otherwise, returns undefined.
 *
 * @param graph the known dependencies
 */
function inEveryOrder(
  graph: Graph,
  free: readonly Unseen[],
): ConditionalCycle | "too many" | undefined {
  const maxOrders = Math.min(MAX_ORDERS, MAX_WORK / graph.size);
  let least: ConditionalCycle | undefined;
  let tried = 0;
  for (const assumed of ordersOf(free)) {
    if (tried++ >= maxOrders) return "too many";
    const cycle = findCycles(withOrder(graph, assumed)).cycles
      .filter(({ type }) => prohibited.includes(type))
      .sort((a, b) => prohibited.indexOf(a.type) - prohibited.indexOf(b.type))
      .at(0);
    if (cycle === undefined) return undefined;
    const isLess = least === undefined ||
      prohibited.indexOf(cycle.type) > prohibited.indexOf(least.type);
    if (isLess) least = { ...cycle, assumed };
  }
  return least;
}

/** Yields every combination of writer orders, as pairs of adjacent writers. */
function* ordersOf(
  [first, ...others]: readonly Unseen[],
): Generator<Assumption[]> {
  if (first === undefined) return yield [];
  const { key, txns } = first;
  for (const order of permutations(txns)) {
    const pairs = order.slice(1).map((to, i) => ({ from: order[i], to, key }));
    for (const rest of ordersOf(others)) yield [...pairs, ...rest];
  }
}

function* permutations(items: readonly number[]): Generator<number[]> {
  if (items.length === 0) yield [];
  for (const first of items) {
    const rest = items.filter((item) => item !== first);
    for (const order of permutations(rest)) yield [first, ...order];
  }
}

function withOrder(
  { size, start, to, mask }: Graph,
  assumed: readonly Assumption[],
): Graph {
  const edges = new EdgeList();
  for (let v = 0; v < size; v++) {
    for (let e = start[v]; e < start[v + 1]; e++) edges.push(v, to[e], mask[e]);
  }
  for (const { from, to } of assumed) edges.push(from, to, Rel.ww);
  return Graph.of(size, edges);
}
