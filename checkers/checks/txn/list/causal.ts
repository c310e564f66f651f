/**
 * Checks list-append histories for causal consistency.
 *
 * A read of a key must contain every append to that key by a transaction in the
 * reader's causal past. The causal past is the transitive closure of the read
 * dependencies, and of the session order if the model requires it (Biswas and
 * Enea, On the Complexity of Checking Transactional Consistency, OOPSLA 2019).
 * A read depends on the writers of all the elements that it returned, not only
 * on the writer of the last element. Elements appear in a list in commit order,
 * so an append that a read missed must be ordered after the reader.
 *
 * The check handles one key at a time. It visits the transactions in
 * topological order and computes, for each transaction, the highest list
 * position that was appended in its causal past. A key is active from its first
 * append until the last read that lacks one of its elements, and only that
 * range is scanned. The running time is proportional to the number of
 * transactions times the number of keys that are active at the same time.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { type Anomalies, Status } from "../../../findings/anomalies.ts";
import { type CycleEdge, Rel } from "../../dependencies/cycles.ts";
import { EdgeList, Graph } from "../../dependencies/graph.ts";
import { addProcessOrder } from "../../dependencies/time_order.ts";
import { describe, type Reason } from "../../dependencies/explain_cycles.ts";
import { type ListVersions, NOBODY, UNSEEN } from "./versions.ts";
import { NIL } from "../transactions.ts";
import { needsSearch } from "../visibility.ts";
import { spendTime } from "../../../history/util/deadline.ts";

/**
 * The maximum number of vertex visits. Each transaction and each append is
 * visited once for every key whose active range includes it.
 */
const BUDGET = 2_000_000_000;
/** The maximum number of violations that are reported. */
const MAX_REPORTED = 16;
/**
 * The position assigned to an append that no read returned. It is later than
 * the positions of all observed appends.
 */
const LAST = 2 ** 30;
/**
 * The read length assigned to vertices that did not read the key. It is greater
 * than every position.
 */
const NEVER = 2 ** 30 + 1;

/**
 * Adds causality violations to `anomalies`. Session order counts as a causal
 * dependency if the model requires it.
 *
 * @param prohibited the anomalies that the requested model forbids
 * @returns true if the check was abandoned because it exceeded its budget
 */
export function findCausality(
  lists: ListVersions,
  prohibited: ReadonlySet<string>,
  anomalies: Anomalies,
): boolean {
  const type = "causality-violation";
  const includesSessions = needsSearch(
    prohibited,
    `${type}-process`,
    "G-single-item-process",
  );
  if (!includesSessions && !needsSearch(prohibited, type, "G-single-item")) {
    return false;
  }
  return new Search(lists, anomalies, includesSessions).run() === "too much";
}

class Search {
  /**
   * The causal graph. It has a vertex for each transaction, followed by a
   * vertex for the list prefix that ends at each element.
   */
  readonly #after: Graph;
  /** The same graph with its edges reversed. */
  readonly #before: Graph;
  readonly #size: number;
  #reported = 0;

  constructor(
    private readonly lists: ListVersions,
    private readonly anomalies: Anomalies,
    includesSessions: boolean,
  ) {
    const { txns, isPossible } = lists;
    this.#size = txns.count + txns.values.length;
    const edges = this.#visibility();
    if (includesSessions) addProcessOrder(txns, edges, Rel.process, isPossible);
    this.#after = Graph.of(this.#size, edges);
    const { from, to, mask } = edges;
    this.#before = Graph.of(this.#size, { from: to, to: from, mask });
  }

  /**
   * Returns edges from writers to the list prefixes that contain their appends,
   * and from prefixes to their readers.
   */
  #visibility(): EdgeList {
    const { lists } = this;
    const { count, values } = lists.txns;
    const edges = new EdgeList();
    for (let v = 0; v < values.length; v++) {
      if (lists.place[v] === UNSEEN) continue;
      const writer = lists.possibleWriter(v);
      if (writer !== NOBODY) edges.push(writer, count + v, Rel.wr);
      const before = lists.previous(v);
      if (before !== NIL) edges.push(count + before, count + v, Rel.wr);
    }
    this.#reads((t, _, length, m) => {
      if (length === 0) return;
      const last = lists.txns.elements[lists.txns.list[m] + length - 1];
      if (lists.place[last] !== UNSEEN) edges.push(count + last, t, Rel.wr);
    });
    return edges;
  }

  /**
   * Visits the reads of committed transactions. The length reported for a read
   * excludes the reader's own appends.
   */
  #reads(
    found: (txn: number, key: number, length: number, read: number) => void,
  ): void {
    const { lists } = this;
    const { count, start, isWrite, key, status, list, elements } = lists.txns;
    for (let t = 0; t < count; t++) {
      if (status[t] !== Status.ok) continue;
      for (let m = start[t]; m < start[t + 1]; m++) {
        if (isWrite[m] === 1) continue;
        let end = list[m];
        while (end < list[m + 1] && lists.writer[elements[end]] !== t) end++;
        found(t, key[m], end - list[m], m);
      }
    }
  }

  /**
   * For each key, computes the highest list position that was appended in each
   * transaction's causal past, and reports the reads that end before that
   * position.
   */
  run(): "decided" | "too much" {
    const order = this.#order();
    if (order === undefined) return "decided"; // The cycle is reported as G1c.
    const { lists } = this;
    const { keys } = lists.txns;
    const position = new Int32Array(this.#size);
    order.forEach((v, i) => position[v] = i);
    const appends = this.#appends();
    const reads = this.#lackingReads();
    const ranges = keys.map((_, k) => {
      const first = appends[k].reduce(
        (least, { txn }) => Math.min(least, position[txn]),
        Infinity,
      );
      const last = reads[k].reduce(
        (most, { txn }) => Math.max(most, position[txn]),
        -1,
      );
      return { first, last };
    });
    const cost = ranges.reduce(
      (sum, { first, last }) => sum + Math.max(0, last - first),
      0,
    );
    if (cost > BUDGET) return "too much";
    const { start, to } = this.#before;
    const place = new Int32Array(this.#size).fill(-1);
    const least = new Int32Array(this.#size).fill(NEVER);
    const known = new Int32Array(this.#size);
    ranges.forEach(({ first, last }, k) => {
      if (last <= first) return;
      spendTime(last - first);
      for (const append of appends[k]) {
        place[append.txn] = Math.max(place[append.txn], append.place);
      }
      for (const read of reads[k]) {
        least[read.txn] = Math.min(least[read.txn], read.length);
      }
      for (let i = first; i <= last; i++) {
        const v = order[i];
        let highest = -1;
        for (let e = start[v]; e < start[v + 1]; e++) {
          const before = position[to[e]];
          if (before >= first && known[before] > highest) {
            highest = known[before];
          }
        }
        if (highest >= least[v]) this.#report(v, k, least[v]);
        known[i] = Math.max(highest, place[v]);
      }
      for (const { txn } of appends[k]) place[txn] = -1;
      for (const { txn } of reads[k]) least[txn] = NEVER;
    });
    return "decided";
  }

  /**
   * Returns a topological order that stays close to the order of the history.
   *
   * @returns undefined if the graph has a cycle
   */
  #order(): Int32Array | undefined {
    const { count } = this.lists.txns;
    const { start, to } = this.#after;
    const waiting = new Int32Array(this.#size);
    for (const v of to) waiting[v]++;
    const order = new Int32Array(this.#size);
    let done = 0;
    let added = 0;
    const settle = (v: number) => {
      order[added++] = v;
      for (; done < added; done++) {
        const u = order[done];
        for (let e = start[u]; e < start[u + 1]; e++) {
          const w = to[e];
          // Add a transaction here only if the loop over `turn` below has
          // already skipped it. Otherwise that loop adds it later, in history
          // order.
          if (--waiting[w] === 0 && (w >= count || w < turn)) {
            order[added++] = w;
          }
        }
      }
    };
    let turn = 0;
    for (let v = count; v < this.#size; v++) {
      if (waiting[v] === 0) order[added++] = v;
    }
    while (turn < count) {
      const t = turn++;
      if (waiting[t] === 0) settle(t);
    }
    return added === this.#size ? order : undefined;
  }

  /** Returns the writers of each key, with the list position of each append. */
  #appends(): { readonly txn: number; readonly place: number }[][] {
    const { lists } = this;
    const { count, start, isWrite, key, keys, version } = lists.txns;
    const result = keys.map((): { txn: number; place: number }[] => []);
    for (let t = 0; t < count; t++) {
      if (lists.isPossible[t] === 0) continue;
      for (let m = start[t]; m < start[t + 1]; m++) {
        if (isWrite[m] === 0) continue;
        const place = lists.place[version[m]];
        result[key[m]].push({ txn: t, place: place === UNSEEN ? LAST : place });
      }
    }
    return result;
  }

  /** Returns the reads of each key that lack at least one of its elements. */
  #lackingReads(): { readonly txn: number; readonly length: number }[][] {
    const { lists } = this;
    const { keys, values, keyOf } = lists.txns;
    const sizes = new Int32Array(keys.length);
    for (let v = 0; v < values.length; v++) sizes[keyOf[v]]++;
    const result = keys.map((): { txn: number; length: number }[] => []);
    this.#reads((txn, k, length) => {
      if (length < sizes[k]) result[k].push({ txn, length });
    });
    return result;
  }

  /**
   * Reports that `t` read only `length` elements of key `k`, although more
   * elements were appended in its causal past.
   */
  #report(t: number, k: number, length: number): void {
    if (this.#reported++ >= MAX_REPORTED) return;
    const { txns } = this.lists;
    const path = this.#path(t, k, length);
    const usesSessionOrder = path.some(({ rel }) => rel === "process");
    const type = usesSessionOrder
      ? "causality-violation-process"
      : "causality-violation";
    const steps: CycleEdge[] = [
      { from: t, to: path[0].from, rel: "rw" },
      ...path,
    ];
    this.anomalies.add(
      type,
      () =>
        describe(
          txns,
          { type, steps },
          (before, after, rel) => this.#reason(before, after, rel, k),
        ),
    );
  }

  /**
   * Returns a shortest path to `target` from the writer of an append that
   * `target` missed.
   */
  #path(target: number, k: number, length: number): CycleEdge[] {
    const { lists } = this;
    const { count, start: starts, isWrite, key, version } = lists.txns;
    const isMissed = (t: number) => {
      for (let m = starts[t]; m < starts[t + 1]; m++) {
        if (isWrite[m] === 0 || key[m] !== k) continue;
        const place = lists.place[version[m]];
        if (place === UNSEEN || place >= length) return true;
      }
      return false;
    };
    const { start, to, mask } = this.#before;
    /** For each vertex, the step to the next transaction on the path. */
    const next = new Map<number, CycleEdge>();
    const queue = [target];
    for (const v of queue) {
      if (v !== target && v < count && isMissed(v)) {
        const path: CycleEdge[] = [];
        for (let step = next.get(v); step; step = next.get(step.to)) {
          path.push({ ...step, from: path.at(-1)?.to ?? v });
          if (step.to === target) break;
        }
        return path;
      }
      for (let e = start[v]; e < start[v + 1]; e++) {
        const u = to[e];
        if (u === target || next.has(u)) continue;
        const through = v >= count ? next.get(v) : undefined;
        next.set(u, {
          from: u,
          to: through?.to ?? v,
          rel: through?.rel ?? (mask[e] & Rel.wr ? "wr" : "process"),
        });
        queue.push(u);
      }
    }
    throw new Error(
      `transaction ${target} missed no append in its causal past`,
    );
  }

  #reason(before: number, after: number, rel: string, k: number): Reason {
    const { lists } = this;
    const { start, isWrite, key, keys, values, version } = lists.txns;
    const text = (v: number) => stringifyJson(values[v]);
    const isRw = rel === "rw";
    const [reader, writer] = isRw ? [before, after] : [after, before];
    for (let w = start[writer]; w < start[writer + 1]; w++) {
      if (isWrite[w] === 0) continue;
      const v = version[w];
      for (let r = start[reader]; r < start[reader + 1]; r++) {
        if (isWrite[r] === 1 || key[r] !== key[w]) continue;
        if (isRw && key[r] !== k) continue;
        if (lists.read(r).includes(v) === isRw) continue;
        const name = stringifyJson(keys[key[r]]);
        const last = version[r];
        return {
          key: keys[key[r]],
          value: isRw ? (last === NIL ? null : values[last]) : values[v],
          ...(isRw && { "value'": values[v] }),
          format: isRw
            ? (a, b) =>
              `${a} read key ${name} ${
                last === NIL ? "empty" : `up to ${text(last)}`
              }, without ${text(v)}, which ${b} appended`
            : (a, b) => `${b} read ${a}'s append of ${text(v)} to key ${name}`,
        };
      }
    }
    return { format: (a, b) => `${a} comes before ${b}` };
  }
}
