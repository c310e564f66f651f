/**
 * Consistent view (PL-2+ in Adya, Weak Consistency, MIT 1999) where appends were
 * never seen.
 *
 * It rules out cycles with a single rw edge, which may need the order of appends
 * that no read shows. Only where transactions depend on each other in a circle
 * does that matter: others may append in any order that the rest allows. There all
 * orders are tried, if they are not too many.
 *
 * @module
 */
import { stringifyJson } from "../../util/json.ts";
import { type Anomalies } from "../../findings/anomalies.ts";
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

/** So many orders are tried of transactions that depend on each other. */
const ORDERS = 720;
/** What they may cost together, in transactions. */
const EFFORT = 1_000_000;

/** What is ruled out, the worst first. */
const prohibited = ["G0", "G1c", "G-single-item"];

/** Transactions that appended to a key what nobody saw. */
interface Unseen {
  readonly key: number;
  readonly txns: readonly number[];
}

/**
 * Whether some order of unseen appends makes no cycle that is ruled out; undefined
 * if they are too many to be tried. If there is none, adds a cycle.
 *
 * @param edges all that is certain; nothing in it is ruled out
 * @param reason why there is one of them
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
  const circles = cyclicComponents(components(graph, ww | wr | rw));
  if (circles.length === 0) return true;
  const unseen = unseenOf(lists);
  const places = new Int32Array(txns.count);
  let isKnown = true;
  for (const members of circles) {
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
        words: (a: string, b: string) =>
          `both made unobserved appends to key ${name}, and ${a} is assumed to be ` +
          `first (the order with ${b} first also has such a cycle)`,
      };
    };
    anomalies.add(type, () => describe(txns, { type, steps: cycle }, why));
    return false;
  }
  return isKnown ? true : undefined;
}

/** By key, if there are several. */
function unseenOf(lists: ListVersions): Unseen[] {
  const { keys, keyOf, values } = lists.txns;
  const happened = happenedOf(lists);
  const all = keys.map(() => new Set<number>());
  for (let v = 0; v < values.length; v++) {
    const writer = lists.writer[v];
    if (lists.place[v] !== UNSEEN || writer === NOBODY) continue;
    if (happened[writer] === 1) all[keyOf[v]].add(writer);
  }
  return all.map((txns, key) => ({ key, txns: [...txns] }))
    .filter(({ txns }) => txns.length > 1);
}

/** One appended to the key before the other, as is assumed. */
interface Assumption {
  readonly from: number;
  readonly to: number;
  readonly key: number;
}

type Assuming = Cycle & { readonly assumed: readonly Assumption[] };

/**
 * The least of the cycles that are ruled out, if each order has one.
 *
 * @param graph what is certain
 */
function inEveryOrder(
  graph: Graph,
  free: readonly Unseen[],
): Assuming | "too many" | undefined {
  const most = Math.min(ORDERS, EFFORT / graph.size);
  let least: Assuming | undefined;
  let tried = 0;
  for (const assumed of ordersOf(free)) {
    if (tried++ >= most) return "too many";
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

/** Every order of the writers of each key, as pairs of neighbours. */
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
    const rest = items.filter((it) => it !== first);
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
