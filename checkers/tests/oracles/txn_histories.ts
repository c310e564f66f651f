/**
 * Generates small transactional histories, both valid and invalid. A simulated
 * store shows each transaction or read a random subset of the earlier writes,
 * according to a visibility level. Some read results are then corrupted.
 *
 * @module
 */
import { Random } from "@glomers/common/random";
import { type History, type Op } from "../../history/history.ts";

export type Write = "w" | "append";

type Mop = [f: string, key: string, value: unknown];

interface Txn {
  readonly mops: Mop[];
  readonly process: number;
  readonly status: Op["type"];
  /** Whether other transactions may see its writes. */
  readonly isVisible: boolean;
}

/**
 * The visibility levels, which determine the earlier transactions that a
 * transaction sees.
 */
const levels = ["read", "transaction", "causal", "prefix", "all"] as const;

/** Generates a history of at most six transactions from a seed. */
export function randomTransactions(seed: string, write: Write): History {
  const random = new Random(seed);
  const txns = randomRequests(random, write);
  const level = random.pick(levels);
  const pasts: Set<number>[] = [];
  txns.forEach((_, t) => {
    const past = pastOf(random, level, txns, pasts, t);
    if (write === "append") addEarlierAppenders(txns, past);
    pasts.push(past);
    execute(random, write, txns, t, () => {
      return level === "read" ? subset(random, t) : past;
    });
  });
  if (random.chance(0.6)) {
    const times = 1 + random.integer(2);
    for (let i = 0; i < times; i++) tamper(random, write, txns);
  }
  return timeline(random, txns);
}

function randomRequests(random: Random, write: Write): Txn[] {
  const count = 2 + random.integer(5);
  const keys = ["x", "y", "z", "u", "v"].slice(0, random.pick([1, 2, 3, 5]));
  const processes = 1 + random.integer(4);
  const readShare = random.pick([0.3, 0.5, 0.7]);
  const next = new Map<string, number>();
  return Array.from({ length: count }, (): Txn => {
    const mops = Array.from({ length: 1 + random.integer(4) }, (): Mop => {
      const key = random.pick(keys);
      if (random.chance(readShare)) return ["r", key, null];
      const value = (next.get(key) ?? 0) + 1;
      next.set(key, value);
      return [write, key, value];
    });
    const status = random.chance(0.85)
      ? "ok"
      : random.chance(0.5)
      ? "info"
      : "fail";
    const isVisible = status === "ok" ||
      random.chance(status === "info" ? 0.6 : 0.1);
    return { mops, process: random.integer(processes), status, isVisible };
  });
}

function subset(random: Random, t: number): Set<number> {
  const earlier = Array.from({ length: t }, (_, i) => i);
  const share = random.pick([0.5, 0.8, 0.9]);
  return new Set(earlier.filter(() => random.chance(share)));
}

function pastOf(
  random: Random,
  level: typeof levels[number],
  txns: readonly Txn[],
  pasts: readonly ReadonlySet<number>[],
  t: number,
): Set<number> {
  const first = (n: number) => new Set(Array.from({ length: n }, (_, i) => i));
  if (level === "all") return first(t);
  if (level === "prefix") return first(Math.max(0, t - random.integer(3)));
  const past = subset(random, t);
  if (level !== "causal") return past;
  for (let i = 0; i < t; i++) {
    if (txns[i].process === txns[t].process) past.add(i);
  }
  // The loop also visits the elements that it adds.
  for (const i of past) pasts[i].forEach((j) => past.add(j));
  return past;
}

/**
 * Adds earlier appenders to `past`, because a list contains every append before
 * its last element.
 */
function addEarlierAppenders(txns: readonly Txn[], past: Set<number>): void {
  const keys = ({ mops }: Txn) =>
    new Set(mops.flatMap(([f, key]) => f === "append" ? [key] : []));
  for (const i of past) {
    for (let j = 0; j < i; j++) {
      if (!keys(txns[j]).isDisjointFrom(keys(txns[i]))) past.add(j);
    }
  }
}

function execute(
  random: Random,
  write: Write,
  txns: readonly Txn[],
  t: number,
  pastOf: () => ReadonlySet<number>,
): void {
  const { mops } = txns[t];
  mops.forEach((mop, m) => {
    const [f, key] = mop;
    if (f !== "r") return;
    const past = pastOf();
    const visible = txns.filter((txn, i) => txn.isVisible && past.has(i));
    const earlierMops = mops.slice(0, m);
    if (write === "w") {
      const written = (mops: readonly Mop[]) =>
        mops.findLast(([f, k]) => f === write && k === key)?.[2];
      const last = visible.findLast((txn) => written(txn.mops) !== undefined);
      mop[2] = written(earlierMops) ?? written(last?.mops ?? []) ?? null;
      return;
    }
    // A list contains every append before its last element.
    const appended = (mops: readonly Mop[]) =>
      mops.flatMap(([f, k, v]) => f === write && k === key ? [v] : []);
    const last = visible.findLast((txn) => appended(txn.mops).length > 0);
    const shown = txns.slice(0, last ? txns.indexOf(last) + 1 : 0)
      .filter(({ isVisible }) => isVisible)
      .flatMap(({ mops }) => appended(mops));
    const list = [...shown, ...appended(earlierMops)];
    mop[2] = list.length === 0 && random.chance(0.5) ? null : list;
  });
}

/** Replaces the result of a random read with another plausible value. */
function tamper(random: Random, write: Write, txns: readonly Txn[]): void {
  const reads = txns.filter(({ status }) => status === "ok")
    .flatMap(({ mops }) => mops.filter(([f]) => f === "r"));
  if (reads.length === 0) return;
  const read = random.pick(reads);
  const written = txns.flatMap(({ mops }) =>
    mops.flatMap(([f, k, v]) => f === write && k === read[1] ? [v] : [])
  );
  if (write === "w") {
    read[2] = random.pick([null, ...written]);
    return;
  }
  const list = Array.isArray(read[2]) ? read[2] : [];
  const others = reads.flatMap(([, key, value]) =>
    key === read[1] && Array.isArray(value) ? [value] : []
  );
  const unseen = written.filter((element) => !list.includes(element));
  const i = random.integer(list.length + 1);
  read[2] = random.pick<() => unknown[]>([
    () => list.slice(0, i),
    () => list.toSpliced(i, 1),
    () => random.shuffle(list),
    () => [...list, ...unseen.slice(0, 1)],
    () => unseen.length > 0 ? list.toSpliced(i, 0, random.pick(unseen)) : list,
    () => others.length > 0 ? random.pick(others) : list,
  ])();
}

/**
 * Interleaves the transactions randomly, keeping each client's transactions
 * sequential.
 */
function timeline(random: Random, txns: readonly Txn[]): History {
  const history: Op[] = [];
  const record = (
    { mops }: Txn,
    process: number,
    type: Op["type"],
  ) => {
    const index = history.length;
    const value = type === "ok"
      ? mops
      : mops.map(([f, k, v]) => [f, k, f === "r" ? null : v]);
    history.push({ index, time: index * 1e6, type, process, f: "txn", value });
  };
  // A higher eagerness completes transactions sooner, so fewer of them overlap.
  const eagerness = random.pick([0.5, 0.9]);
  const waiting = [...txns];
  const running = new Map<number, Txn>();
  const names = new Map<number, number>();
  let nextName = 10;
  while (waiting.length + running.size > 0) {
    const first = waiting.find(({ process }) => !running.has(process));
    const processes = [...running.keys()];
    const ends = processes.length > 0 && random.chance(eagerness);
    if (first !== undefined && !ends) {
      waiting.splice(waiting.indexOf(first), 1);
      running.set(first.process, first);
      record(first, names.get(first.process) ?? first.process, "invoke");
      continue;
    }
    if (processes.length === 0) continue;
    const process = random.pick(processes);
    const txn = running.get(process);
    if (txn === undefined) continue;
    running.delete(process);
    record(txn, names.get(process) ?? process, txn.status);
    // After an indeterminate operation, the client continues under a new
    // process ID.
    if (txn.status === "info") names.set(process, nextName++);
  }
  return history;
}

/** Replaces one value with another in some of the micro-operations. */
export function withUnusualValues(history: History, random: Random): History {
  const [from, to] = random.pick([[null, 0], [1, null], [2, 1], [1, "1"]]);
  const share = random.pick([0.5, 1]);
  return history.map((op) => ({
    ...op,
    value: (op.value as unknown[][]).map(([f, key, value]) => [
      f,
      key,
      value === from && random.chance(share) ? to : value,
    ]),
  }));
}
