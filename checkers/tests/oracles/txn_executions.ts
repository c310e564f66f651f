/**
 * Enumerates the possible executions of a transactional history, and their
 * orders, for the brute-force oracle.
 *
 * @module
 */
import { type History, pairs } from "../../history/history.ts";

/** A written version, encoded as a key followed by a value or list element. */
export type Version = string;

export interface Read {
  readonly key: string;
  /**
   * A register's version or a list's elements. Empty if the key had no value.
   */
  readonly shown: readonly Version[];
}

interface Mop {
  readonly key: string;
  readonly write?: Version;
  /** The result of a read. Absent if the result is unknown. */
  readonly read?: Read;
}

export interface Txn {
  readonly mops: readonly Mop[];
  readonly status: "ok" | "info" | "fail";
  readonly process: unknown;
  readonly begin: number;
  /**
   * The index of the completion, or Infinity unless the transaction is known to
   * have committed.
   */
  readonly end: number;
}

export type Graph = ReadonlyMap<Txn, Set<Txn>>;

function parse(history: History): { txns: Txn[]; isList: boolean } {
  let isList = false;
  const txns = pairs(history).map(({ invoke, complete }): Txn => {
    const isOk = complete?.type === "ok";
    const { value } = isOk ? complete : invoke;
    if (!Array.isArray(value)) throw new TypeError("expected a transaction");
    return {
      mops: value.map(([f, name, value]): Mop => {
        const key = JSON.stringify(name);
        const version = (value: unknown) => `${key} ${JSON.stringify(value)}`;
        isList ||= f === "append";
        if (f !== "r") return { key, write: version(value) };
        if (!isOk) return { key };
        const shown = Array.isArray(value)
          ? value.map(version)
          : value === null
          ? []
          : [version(value)];
        return { key, read: { key, shown } };
      }),
      status: isOk ? "ok" : complete?.type === "fail" ? "fail" : "info",
      process: invoke.process,
      begin: invoke.index,
      end: isOk ? complete.index : Infinity,
    };
  });
  return { txns, isList };
}

/**
 * A history in which each indeterminate transaction is assumed to have either
 * committed or aborted.
 */
export class Execution {
  readonly #writers = new Map<Version, Txn>();
  readonly keys: readonly string[];

  constructor(
    readonly txns: readonly Txn[],
    readonly all: readonly Txn[],
    readonly isList: boolean,
  ) {
    for (const t of txns) {
      for (const { write } of t.mops) if (write) this.#writers.set(write, t);
    }
    this.keys = [
      ...new Set(all.flatMap(({ mops }) => mops.map(({ key }) => key))),
    ];
  }

  writer(version: Version): Txn | undefined {
    return this.#writers.get(version);
  }

  /** Returns a transaction's writes to a key. */
  writes(t: Txn, key: string): Version[] {
    return t.mops.flatMap((m) => m.key === key && m.write ? [m.write] : []);
  }

  writersOf(key: string): Txn[] {
    return this.txns.filter((t) => this.writes(t, key).length > 0);
  }

  isFinal(version: Version, key: string): boolean {
    const writer = this.writer(version);
    return writer !== undefined &&
      this.writes(writer, key).at(-1) === version;
  }

  /** Returns the list that these transactions' appends produce. */
  state(txns: readonly Txn[], key: string): Version[] {
    return txns.flatMap((t) => this.writes(t, key));
  }
}

/** Returns one execution for each subset of the indeterminate transactions. */
export function executions(history: History): Execution[] {
  const { txns, isList } = parse(history);
  const unknown = txns.filter(({ status }) => status === "info");
  return Array.from({ length: 1 << unknown.length }, (_, mask) => {
    const happened = txns.filter((t) =>
      t.status === "ok" ||
      (t.status === "info" && (mask >> unknown.indexOf(t) & 1) === 1)
    );
    return new Execution(happened, txns, isList);
  });
}

/** Yields every permutation of the items that respects `isBefore`. */
export function* orders<T>(
  items: readonly T[],
  isBefore: (a: T, b: T) => boolean,
): Generator<T[]> {
  if (items.length === 0) yield [];
  for (const first of items) {
    const rest = items.filter((item) => item !== first);
    if (rest.some((item) => isBefore(item, first))) continue;
    for (const order of orders(rest, isBefore)) yield [first, ...order];
  }
}

/**
 * Checks whether some combination of one choice per key satisfies a predicate.
 */
export function someChoice<T>(
  keys: readonly string[],
  choices: (key: string) => Iterable<T>,
  predicate: (chosen: ReadonlyMap<string, T>) => boolean,
  chosen: ReadonlyMap<string, T> = new Map(),
): boolean {
  if (keys.length === 0) return predicate(chosen);
  const [key, ...rest] = keys;
  for (const choice of choices(key)) {
    const next = new Map(chosen).set(key, choice);
    if (someChoice(rest, choices, predicate, next)) return true;
  }
  return false;
}

export function emptyGraph(txns: readonly Txn[]): Map<Txn, Set<Txn>> {
  return new Map(txns.map((t) => [t, new Set<Txn>()]));
}

export function addEdge(graph: Graph, from: Txn, to: Txn): void {
  if (from !== to) graph.get(from)?.add(to);
}

export function isAcyclic(graph: Graph): boolean {
  const left = new Set(graph.keys());
  for (;;) {
    const first = [...left].find((t) =>
      ![...left].some((other) => graph.get(other)?.has(t))
    );
    if (first === undefined) return left.size === 0;
    left.delete(first);
  }
}

export const isPrefix = (a: readonly Version[], b: readonly Version[]) =>
  a.length <= b.length && a.every((version, i) => version === b[i]);
