/**
 * Decides whether a consistency model allows a small history of register or
 * list transactions, directly from the model's definition. The oracle tries
 * every outcome of the indeterminate transactions, every version order and
 * every transaction order, so it is slow but simple enough to trust.
 *
 * Registers have unique writes and start as `null`. A missing list is `null` or
 * `[]`. Reading a write of an indeterminate transaction proves that it
 * committed, except under read uncommitted, which also exposes aborted writes.
 *
 * @module
 */
import { type History } from "../../history/history.ts";
import { isSerializable } from "./serial_orders.ts";
import {
  addEdge,
  emptyGraph,
  type Execution,
  executions,
  type Graph,
  isAcyclic,
  isPrefix,
  orders,
  type Read,
  someChoice,
  type Txn,
  type Version,
} from "./txn_executions.ts";

type Precedes = (a: Txn, b: Txn) => boolean;
/** The decision procedure for each model. */
const deciders = {
  /** Adya 1999, PL-1: some version order has no G0. */
  "read-uncommitted": (h) => someExecution(h, isReadUncommitted),
  /** Adya 1999, PL-2: some version order has no G1. */
  "read-committed": (h) => someExecution(h, (e) => isReadCommitted(e)),
  /** Biswas and Enea, OOPSLA 2019: their read committed, without sessions. */
  "monotonic-atomic-view": (h) =>
    someExecution(h, (e) => isMonotonic(e, never)),
  "strong-session-monotonic-atomic-view": (h) =>
    someExecution(h, (e) => seesItself(e) && isMonotonic(e, inSession)),
  /** Biswas and Enea, without sessions. */
  "read-atomic": (h) =>
    someExecution(h, (e) => isArbitrated(e, "direct", never)),
  "strong-session-read-atomic": (h) =>
    someExecution(h, (e) => isArbitrated(e, "direct", inSession)),
  /** Biswas and Enea's causal consistency, without sessions. */
  "causal-cerone": (h) =>
    someExecution(h, (e) => isArbitrated(e, "causal", never)),
  "causal": (h) =>
    someExecution(h, (e) => isArbitrated(e, "causal", inSession)),
  /** Adya 1999, PL-2+: some version order has neither G1 nor G-single. */
  "consistent-view": (h) =>
    someExecution(h, (e) => isReadCommitted(e, "one rw")),
  /** Cerone and Gotsman, Analysing Snapshot Isolation, PODC 2016. */
  "parallel-snapshot-isolation": (h) =>
    someExecution(
      h,
      (e) => views(e).size === e.txns.length && isReadCommitted(e, "one rw"),
    ),
  "snapshot-isolation": (h) => someExecution(h, (e) => hasSnapshots(e, never)),
  "strong-session-snapshot-isolation": (h) =>
    someExecution(h, (e) => hasSnapshots(e, inSession)),
  "strong-snapshot-isolation": (h) =>
    someExecution(h, (e) => hasSnapshots(e, inRealTime)),
  "serializable": (h) => isSerializable(h, "any"),
  "strong-session-serializable": (h) => isSerializable(h, "session"),
  "strict-serializable": (h) => isSerializable(h, "realtime"),
  /** Abadi 2019, where each key is a partition. */
  "strong-partition-serializable": (h) => isSerializable(h, "key-realtime"),
} satisfies Readonly<Record<string, (history: History) => boolean>>;

export type OracleModel = keyof typeof deciders;

export const oracleModels = Object.keys(deciders) as readonly OracleModel[];

/** Checks whether a model allows a history. */
export function isAllowed(history: History, model: OracleModel): boolean {
  return deciders[model](history);
}

const never: Precedes = () => false;
const anyOrder = () => false;
const inRealTime: Precedes = (a, b) => a.end < b.begin;
const inSession: Precedes = (a, b) =>
  a.process === b.process && a.end < b.begin;

const someExecution = (history: History, isValid: (e: Execution) => boolean) =>
  executions(history).some(isValid);

// Read uncommitted and read committed.

/**
 * Checks for a version order without write cycles. Intermediate writes count as
 * versions.
 */
function isReadUncommitted(e: Execution): boolean {
  const reads = e.txns.flatMap(({ mops }) => mops.flatMap((m) => m.read ?? []));
  const seen = reads.flatMap(({ shown }) => shown);
  if (e.isList) {
    const written = e.all.flatMap(({ mops }) => mops.map((m) => m.write));
    if (seen.some((version) => !written.includes(version))) return false;
    const isTwice = reads.some(({ shown }) =>
      new Set(shown).size < shown.length
    );
    if (isTwice || reads.some(({ key, shown }) => isReordered(e, key, shown))) {
      return false;
    }
  }
  return someChoice(e.keys, (key) => versionOrders(e, key), (chosen) => {
    const ww = emptyGraph(e.txns);
    for (const order of chosen.values()) {
      order.forEach((a, i) => {
        for (const b of order.slice(i + 1)) {
          const [from, to] = [e.writer(a), e.writer(b)];
          if (from && to) addEdge(ww, from, to);
        }
      });
    }
    return isAcyclic(ww);
  });
}

/**
 * Checks whether a list contains an append that is not preceded by its
 * transaction's earlier appends. Appends of an aborted transaction may be
 * missing.
 */
function isReordered(
  e: Execution,
  key: string,
  shown: readonly Version[],
): boolean {
  return e.all.some((t) => {
    const ownWrites = e.writes(t, key);
    const expected = e.txns.includes(t)
      ? ownWrites
      : ownWrites.filter((candidate) => shown.includes(candidate));
    return !isPrefix(
      shown.filter((candidate) => ownWrites.includes(candidate)),
      expected,
    );
  });
}

/**
 * Yields the version orders of a key that agree with the reads and keep each
 * transaction's writes together.
 */
function* versionOrders(e: Execution, key: string): Generator<Version[]> {
  const versions = e.state(e.txns, key);
  const before = new Map<Version, Set<Version>>();
  const precede = (a: Version, b: Version) =>
    before.set(b, (before.get(b) ?? new Set()).add(a));
  const lists: (readonly Version[])[] = [];
  for (const t of e.txns) {
    const ownWrites = e.writes(t, key);
    ownWrites.forEach((a, i) =>
      ownWrites.slice(i + 1).forEach((b) => precede(a, b))
    );
    const seen: Version[] = [];
    for (const { key: k, read, write } of t.mops) {
      if (k !== key) continue;
      if (read) {
        lists.push(
          read.shown.filter((candidate) => versions.includes(candidate)),
        );
        seen.push(...read.shown);
        continue;
      }
      // A write follows the versions that its transaction has read.
      if (e.isList || !write) continue;
      for (const replaced of seen) {
        if (replaced === write || !versions.includes(replaced)) continue;
        if (e.writer(replaced) !== t) precede(replaced, write);
      }
    }
  }
  // If list reads contradict each other, any maximal read may be the correct
  // one.
  const longest = lists.filter((a) =>
    !lists.some((b) => a.length < b.length && isPrefix(a, b))
  );
  const bases = e.isList && longest.length > 0 ? longest : [[]];
  // An order that interleaves two transactions' writes is already a write
  // cycle.
  for (const writers of orders(e.writersOf(key), anyOrder)) {
    const order = e.state(writers, key);
    const isKept = order.every((b, i) =>
      !order.slice(i + 1).some((a) => before.get(b)?.has(a))
    );
    if (isKept && bases.some((base) => isPrefix(base, order))) yield order;
  }
}

/**
 * Returns each transaction's reads, with the other transactions that they read
 * from. Returns an empty map if there is a garbage, aborted, intermediate or
 * future read, or a duplicate element.
 */
function committedReads(
  e: Execution,
): Map<Txn, readonly (Read & { readonly sources: readonly Txn[] })[]> {
  const result = new Map();
  for (const t of e.txns) {
    const written = new Set<Version>();
    const reads = [];
    for (const { read, write } of t.mops) {
      if (write) written.add(write);
      if (!read) continue;
      const writers = read.shown.map((version) => e.writer(version));
      const isValid = writers.every((writer, i) =>
        writer !== undefined &&
        (writer !== t || written.has(read.shown[i]))
      );
      const last = read.shown.at(-1);
      const isWhole = last === undefined || e.writer(last) === t ||
        e.isFinal(last, read.key);
      const isOnce = new Set(read.shown).size === read.shown.length;
      if (!isValid || !isWhole || !isOnce) return new Map();
      const sources = writers.filter((writer) => writer !== t);
      reads.push({ ...read, sources });
    }
    result.set(t, reads);
  }
  return result;
}

/**
 * Checks for a version order without ww and wr cycles. With `"one rw"`, cycles
 * with a single rw edge are also forbidden.
 */
function isReadCommitted(
  e: Execution,
  ruledOut: "no rw" | "one rw" = "no rw",
): boolean {
  const reads = committedReads(e);
  if (reads.size < e.txns.length) return false;
  const finals = (key: string) =>
    e.isList
      ? versionOrders(e, key)
      : orders(e.writersOf(key).map((t) => e.writes(t, key).at(-1)), anyOrder);
  return someChoice<readonly (Version | undefined)[]>(
    e.keys,
    finals,
    (chosen) => {
      const graph = emptyGraph(e.txns);
      for (const [key, order] of chosen) {
        order.forEach((a, i) => {
          for (const b of order.slice(i + 1)) {
            const [from, to] = [e.writer(a ?? ""), e.writer(b ?? "")];
            if (from && to) addEdge(graph, from, to);
          }
        });
        if (!e.isList) continue;
        for (const txnReads of reads.values()) {
          for (const { key: k, shown } of txnReads) {
            if (
              k === key &&
              !shown.every((candidate, i) => candidate === order[i])
            ) {
              return false;
            }
          }
        }
      }
      for (const [t, txnReads] of reads) {
        for (const { sources } of txnReads) {
          for (const source of sources) addEdge(graph, source, t);
        }
      }
      if (!isAcyclic(graph)) return false;
      if (ruledOut === "no rw") return true;
      const reachable = transitiveClosure(graph);
      return [...reads].every(([t, txnReads]) =>
        txnReads.every(({ key, shown }) => {
          // A read of the transaction's own write adds nothing to the ww edges.
          if (e.writer(shown.at(-1) ?? "") === t) return true;
          const order = chosen.get(key) ?? [];
          const later = order.slice(order.indexOf(shown.at(-1)) + 1);
          return later.every((version) => {
            const writer = e.writer(version ?? "");
            return writer === t || writer === undefined ||
              !reachable.get(writer)?.has(t);
          });
        })
      );
    },
  );
}

/** Returns the transitive closure of a graph. */
function transitiveClosure(graph: Graph): Graph {
  const result = new Map([...graph].map(([t, next]) => [t, new Set(next)]));
  for (const after of result.values()) {
    for (const t of after) graph.get(t)?.forEach((next) => after.add(next));
  }
  return result;
}

// Models that require an order of transactions.

/** Checks whether each read reflects its own transaction's earlier writes. */
function seesItself(e: Execution): boolean {
  return e.txns.every((t) =>
    t.mops.every(({ key, read }, i) => {
      const ownWrites = t.mops.slice(0, i)
        .flatMap((m) => m.key === key && m.write ? [m.write] : []);
      if (read === undefined || ownWrites.length === 0) return true;
      return e.isList
        ? ownWrites.every((version) => read.shown.includes(version))
        : read.shown[0] === ownWrites.at(-1);
    })
  );
}

/**
 * Checks that once a transaction has observed another, its later reads do not
 * miss that one's writes.
 */
function isMonotonic(e: Execution, session: Precedes): boolean {
  const reads = committedReads(e);
  if (reads.size < e.txns.length) return false;
  const sees = (t: Txn, other: Txn) =>
    reads.get(t)?.some(({ sources }) => sources.includes(other)) ?? false;
  const isBefore = (a: Txn, b: Txn) => sees(b, a) || session(a, b);
  for (const order of orders(e.txns, isBefore)) {
    const place = (t: Txn) => order.indexOf(t);
    const isValid = e.txns.every((t) => {
      const seen = new Set<Txn>();
      return (reads.get(t) ?? []).every(({ key, shown, sources }) => {
        const isOwn = sources.length === 0 && shown.length > 0;
        const writer = sources.at(-1);
        const right = e.isList
          ? isPrefix(shown, e.state(order, key)) &&
            [...seen].every((other) =>
              e.writes(other, key).every((candidate) =>
                shown.includes(candidate)
              )
            )
          : isOwn ||
            [...seen].every((other) =>
              other === writer || e.writes(other, key).length === 0 ||
              (writer !== undefined && place(other) < place(writer))
            );
        sources.forEach((source) => seen.add(source));
        return right;
      });
    });
    if (isValid) return true;
  }
  return false;
}

/**
 * The versions written by other transactions that a transaction read, by key.
 */
type Views = ReadonlyMap<string, readonly Version[]>;

/**
 * Returns the view of each transaction. Returns an empty map if a transaction
 * is internally inconsistent or reads a version that no other transaction
 * committed.
 */
function views(e: Execution): Map<Txn, Views> {
  const result = new Map<Txn, Views>();
  for (const t of e.txns) {
    const view = new Map<string, readonly Version[]>();
    const ownWrites = new Map<string, Version[]>();
    for (const { key, read, write } of t.mops) {
      const earlierWrites = ownWrites.get(key) ?? [];
      if (write) {
        ownWrites.set(key, e.isList ? [...earlierWrites, write] : [write]);
      }
      if (!read) continue;
      const { shown } = read;
      const base = view.get(key);
      if (!e.isList && earlierWrites.length > 0) {
        if (shown[0] !== earlierWrites[0]) return new Map();
      } else if (base !== undefined) {
        const expected = [...base, ...earlierWrites];
        if (!isPrefix(shown, expected) || shown.length < expected.length) {
          return new Map();
        }
      } else {
        const rest = shown.length - earlierWrites.length;
        if (rest < 0 || !isPrefix(earlierWrites, shown.slice(rest))) {
          return new Map();
        }
        view.set(key, shown.slice(0, rest));
      }
    }
    for (const [key, base] of view) {
      const isValid = base.every((version, i) => {
        const writer = e.writer(version);
        return writer !== undefined && writer !== t &&
          (i < base.length - 1 || e.isFinal(version, key));
      });
      if (!isValid) return new Map();
    }
    result.set(t, view);
  }
  return result;
}

/**
 * Checks whether each of a transaction's reads of a key, including its own
 * appends, is a prefix of the list that the writers produce in this order.
 */
function isListOf(
  e: Execution,
  t: Txn,
  key: string,
  writers: readonly Txn[],
): boolean {
  if (!e.isList) return true;
  const list = e.state(writers, key);
  return t.mops.every(({ read }) =>
    read?.key !== key || isPrefix(read.shown, list)
  );
}

/**
 * Checks whether `base` is the list that some prefix of the writers produces.
 */
function isState(
  e: Execution,
  key: string,
  base: readonly Version[],
  writers: readonly Txn[],
): boolean {
  if (!e.isList) return true;
  const last = e.writer(base.at(-1) ?? "");
  const front = last ? writers.slice(0, writers.indexOf(last) + 1) : [];
  const state = e.state(front, key);
  return isPrefix(base, state) && base.length === state.length;
}

/**
 * Checks for an arbitration order, in which every transaction reads each key
 * from the last writer that it must see, or from a later one.
 */
function isArbitrated(
  e: Execution,
  seen: "direct" | "causal",
  session: Precedes,
): boolean {
  const txnViews = views(e);
  if (txnViews.size < e.txns.length) return false;
  const sees = emptyGraph(e.txns);
  for (const t of e.txns) {
    for (const base of txnViews.get(t)?.values() ?? []) {
      for (const version of base) sees.get(t)?.add(e.writer(version) ?? t);
    }
    for (const other of e.txns) if (session(other, t)) sees.get(t)?.add(other);
  }
  if (seen === "causal") {
    // The loop also visits the elements that it adds.
    for (const past of sees.values()) {
      for (const t of past) sees.get(t)?.forEach((other) => past.add(other));
    }
  }
  for (const order of orders(e.txns, (a, b) => sees.get(b)?.has(a) ?? false)) {
    const place = (t: Txn | undefined) => t ? order.indexOf(t) : -1;
    const isValid = e.txns.every((t) =>
      [...txnViews.get(t) ?? []].every(([key, base]) => {
        const read = place(e.writer(base.at(-1) ?? ""));
        return isState(e, key, base, order) && isListOf(e, t, key, order) &&
          e.writersOf(key).every((other) =>
            other === t || !sees.get(t)?.has(other) || place(other) <= read
          );
      })
    );
    if (isValid) return true;
  }
  return false;
}

/**
 * Checks whether ((SO ∪ WR ∪ WW) ; RW?) is acyclic for some order of each key's
 * writers.
 */
function hasSnapshots(e: Execution, before: Precedes): boolean {
  const txnViews = views(e);
  if (txnViews.size < e.txns.length) return false;
  return someChoice(
    e.keys,
    (key) => orders(e.writersOf(key), anyOrder),
    (chosen) => {
      const dependencies = emptyGraph(e.txns);
      const antidependencies = emptyGraph(e.txns);
      for (const a of e.txns) {
        for (const b of e.txns) if (before(a, b)) addEdge(dependencies, a, b);
      }
      for (const order of chosen.values()) {
        order.forEach((a, i) => {
          for (const b of order.slice(i + 1)) addEdge(dependencies, a, b);
        });
      }
      for (const [t, view] of txnViews) {
        for (const [key, base] of view) {
          const order = chosen.get(key) ?? [];
          if (!isState(e, key, base, order)) return false;
          if (!isListOf(e, t, key, order)) return false;
          const writer = e.writer(base.at(-1) ?? "");
          if (writer) addEdge(dependencies, writer, t);
          const later = writer ? order.indexOf(writer) + 1 : 0;
          for (const next of order.slice(later)) {
            addEdge(antidependencies, t, next);
          }
        }
      }
      const composed = emptyGraph(e.txns);
      for (const [a, successors] of dependencies) {
        for (const b of successors) {
          composed.get(a)?.add(b);
          for (const c of antidependencies.get(b) ?? []) {
            composed.get(a)?.add(c);
          }
        }
      }
      return isAcyclic(composed);
    },
  );
}
