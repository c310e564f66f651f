/**
 * Counters that only grow: TiDB's test `monotonic`, and Elle's graph of
 * monotonic keys with real time.
 *
 * https://github.com/jepsen-io/elle/blob/main/src/elle/core.clj
 *
 * @module
 */
import {
  Anomalies,
  nothingRead,
  uncheckable,
  verdictOf,
} from "../findings/anomalies.ts";
import {
  components,
  cyclicComponents,
  EdgeList,
  Graph,
} from "../dependencies/graph.ts";
import { type CheckResult } from "../result.ts";
import { tell } from "../findings/words.ts";
import { sameJson, stringifyJson } from "../util/json.ts";
import { type History, type Op, pairs } from "../history.ts";

/** What an operation saw of counters; of one that is missing, -Infinity. */
interface Sight {
  readonly invoke: Op;
  readonly op: Op;
  readonly counts: ReadonlyMap<string, number | bigint>;
}

/** The name of a counter that has none. */
const ONLY = "";

/** From so many operations of a circle the shortest one is looked for. */
const STARTS = 64;

/**
 * Whether all operations fit in one order that keeps real time, and in which no
 * counter ever gets smaller. An `inc` counts as a read of what it made.
 *
 * Time: m log m for m counts that were read.
 */
export function checkMonotonic(history: History): CheckResult {
  const sights: Sight[] = [];
  const hasOne = history.some(({ f, type, value }) =>
    f === "read" && type === "ok" && isCount(value)
  );
  for (const { invoke, complete: op } of pairs(history)) {
    if (invoke.f !== "inc" && invoke.f !== "read" || op?.type !== "ok") {
      continue;
    }
    const entries = countsIn(invoke, op, hasOne);
    const odd = entries?.find(([, count]) => !isCount(count) && count !== null);
    if (entries === undefined || odd !== undefined) {
      return uncheckable(
        new Error(
          `${tell(op)} was answered ${
            stringifyJson(op.value ?? null)
          }, where ` +
            'counters are numbers, such as {"x":2}',
        ),
      );
    }
    const counts = new Map(
      entries.map(([key, count]) => [key, isCount(count) ? count : -Infinity]),
    );
    if (counts.size > 0) sights.push({ invoke, op, counts });
  }
  if (!sights.some(({ op }) => op.f === "read")) {
    return nothingRead("monotonic: no read shows a counter");
  }
  const anomalies = new Anomalies(history);
  for (const circle of circlesOf(sights)) {
    anomalies.add("non-monotonic", () => ({
      ops: circle.map(({ op }) => op.index),
      explanation: explain(circle),
    }));
  }
  return { ...verdictOf(anomalies), details: { readCount: sights.length } };
}

const isCount = (value: unknown): value is number | bigint =>
  typeof value === "number" || typeof value === "bigint";

/** Undefined if it is no answer about counters. */
function countsIn(
  { f, value: asked }: Op,
  { value }: Op,
  hasOne: boolean,
): readonly (readonly [string, unknown])[] | undefined {
  const isSilent = value === undefined || value === null || value === "";
  if (f === "inc" && (isSilent || sameJson(value, asked ?? null))) return [];
  if (isSilent || isCount(value)) {
    const isOnly = hasOne || asked === undefined || asked === null;
    return [[isOnly ? ONLY : nameOf(asked), isSilent ? null : value]];
  }
  if (typeof value !== "object") return undefined;
  if (!Array.isArray(value)) return Object.entries(value);
  if (value.every((it) => Array.isArray(it) && it.length === 2)) {
    return value.map(([key, count]) => [nameOf(key), count]);
  }
  const key = Array.isArray(asked) ? asked[0] : asked;
  return value.length === 2 && sameJson(value[0], key ?? null)
    ? [[nameOf(key), value[1]]]
    : undefined;
}

const nameOf = (key: unknown) =>
  typeof key === "string" ? key : stringifyJson(key);

/**
 * Of operations that each would have to come before the others a few, which show
 * it. Each count, and each moment, is a vertex between those before and after it,
 * so that there are as many edges as counts.
 */
function circlesOf(sights: readonly Sight[]): Sight[][] {
  const edges = new EdgeList();
  let size = sights.length;
  /** Who comes `before` or `after` a place in an order. */
  const link = (
    steps: readonly (readonly [before: number[], after: number[]])[],
  ) => {
    for (const [i, [before, after]] of steps.entries()) {
      if (i > 0) edges.push(size - 1, size, 1);
      for (const v of before) edges.push(v, size, 1);
      for (const v of after) edges.push(size, v, 1);
      size++;
    }
  };
  const byKey = new Map<string, [count: number | bigint, sight: number][]>();
  for (const [v, { counts }] of sights.entries()) {
    for (const [key, count] of counts) {
      byKey.getOrInsert(key, []).push([count, v]);
    }
  }
  for (const seen of byKey.values()) {
    seen.sort(([a], [b]) => a < b ? -1 : a > b ? 1 : 0);
    const same: number[][] = [];
    for (const [i, [count, v]] of seen.entries()) {
      if (i === 0 || seen[i - 1][0] < count) same.push([]);
      same[same.length - 1].push(v);
    }
    link(same.slice(1).map((after, i) => [same[i], after]));
  }
  const events = sights.flatMap(({ invoke, op }, v) => [
    { index: invoke.index, before: [], after: [v] },
    { index: op.index, before: [v], after: [] },
  ]).sort((a, b) => a.index - b.index);
  link(events.map(({ before, after }) => [before, after]));

  const graph = Graph.of(size, edges);
  const found = components(graph, 1);
  const search = new ShortestCircle(graph, found.of, sights.length);
  return cyclicComponents(found).map((members) =>
    search.among(members).map((v) => sights[v])
  );
}

class ShortestCircle {
  readonly #cameFrom: Int32Array;

  /** @param count vertices below it are operations, others are places */
  constructor(
    private readonly graph: Graph,
    private readonly component: Int32Array,
    private readonly count: number,
  ) {
    this.#cameFrom = new Int32Array(graph.size).fill(-1);
  }

  /** The fewest operations that are in a circle with one of the first ones. */
  among(members: Int32Array): number[] {
    let best: number[] | undefined;
    for (const v of members.filter((v) => v < this.count).slice(0, STARTS)) {
      const circle = this.#through(v);
      if (best === undefined || circle.length < best.length) best = circle;
      if (best.length === 2) break;
    }
    return best ?? [];
  }

  /** By breadth, where only operations count as steps. */
  #through(first: number): number[] {
    const { start, to } = this.graph;
    const cameFrom = this.#cameFrom;
    const touched: number[] = [];
    let last = -1;
    for (let layer = [first]; last < 0 && layer.length > 0;) {
      const next: number[] = [];
      for (let v = layer.pop(); v !== undefined; v = layer.pop()) {
        for (let e = start[v]; e < start[v + 1]; e++) {
          const w = to[e];
          if (this.component[w] !== this.component[first]) continue;
          if (cameFrom[w] >= 0) continue;
          cameFrom[w] = v;
          touched.push(w);
          if (w === first) last = v;
          (w < this.count ? next : layer).push(w);
        }
      }
      layer = next;
    }
    const circle = [first];
    for (let v = last; v !== first; v = cameFrom[v]) {
      if (v < this.count) circle.push(v);
    }
    for (const v of touched) cameFrom[v] = -1;
    return circle.reverse();
  }
}

/** Why each comes before the next one, and the last before the first. */
function explain(circle: readonly Sight[]): string {
  const steps = circle.map((sight, i) => {
    const next = circle[(i + 1) % circle.length];
    return `${tell(sight.op)} comes before ${tell(next.op)}, ` +
      whyBefore(sight, next);
  });
  return `monotonic: ${steps.slice(0, -1).join(", ")}, but ${steps.at(-1)}`;
}

function whyBefore(a: Sight, b: Sight): string {
  if (a.op.index < b.invoke.index) return "which began after its end";
  for (const [key, count] of a.counts) {
    const later = b.counts.get(key);
    if (later === undefined || later <= count) continue;
    const shown = count === -Infinity ? "nothing" : `${count}`;
    return `as ${key === ONLY ? "the counter" : key} is ${shown} in the one ` +
      `and ${later} in the other`;
  }
  throw new Error(`nothing puts ${tell(a.op)} before ${tell(b.op)}`);
}
