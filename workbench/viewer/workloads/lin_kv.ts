/**
 * Lays out a register's operations and their longest valid linearization, for
 * `lin-kv` and other linearizable objects.
 *
 * @module
 */
import { looksKeyed, valueAtKey } from "@glomers/checkers/util";
import { type Evidence } from "@glomers/checkers/history";
import { type RunDocument } from "@glomers/analysis";

type Linearization = Extract<Evidence, { kind: "linearization" }>;

/** A key and its operations. */
export interface Register {
  /** The key, or undefined if the history has a single object without keys. */
  readonly key: string | undefined;
  /**
   * The indexes of the key's operations in `run.operations`, ordered by start
   * time.
   */
  readonly operations: readonly number[];
  /**
   * The longest sequence of operations that the checker could linearize.
   * Present only if the key's history is not linearizable.
   */
  readonly failure?: Linearization;
  /**
   * The register's value after the sequence in `failure`. It is an empty string
   * if there is no failure or the object is not a register.
   */
  readonly finalValue: string;
}

/**
 * Returns one register per key. Keys that are not linearizable come first, in
 * the order in which the checker reported them.
 */
export function registersOf(run: RunDocument): Register[] {
  const byKey = new Map<string | undefined, number[]>();
  const hasKeys = looksKeyed(
    run.operations.map((operation) => ({ ...operation, type: "invoke" })),
  );
  run.operations.forEach(({ value }, at) => {
    const key = hasKeys && Array.isArray(value)
      ? formatValue(value[0])
      : undefined;
    byKey.getOrInsertComputed(key, () => []).push(at);
  });
  const failures = new Map<string | undefined, Linearization>();
  for (const evidence of run.evidence) {
    if (evidence.kind !== "linearization") continue;
    failures.set(hasKeys ? formatValue(evidence.key) : undefined, evidence);
  }
  const found = [...failures.keys()];
  const rank = (key: string | undefined) =>
    (found.indexOf(key) + 1) || Infinity;
  return [...byKey].map(([key, operations]) => {
    const failure = failures.get(key);
    const finalValue = failure ? valueAfter(run, hasKeys, failure.order) : "";
    return { key, operations, failure, finalValue };
  }).sort((a, b) =>
    (rank(a.key) === rank(b.key) ? 0 : rank(a.key) - rank(b.key)) ||
    (a.key ?? "").localeCompare(b.key ?? "", "en", { numeric: true })
  );
}

const formatValue = (value: unknown): string =>
  value === undefined || value === null ? "nothing" : JSON.stringify(value);

type Operation = RunDocument["operations"][number];

/**
 * Returns an operation's value without its key, preferring the result if the
 * operation succeeded.
 */
function valueOf(
  { f, value, result, type }: Operation,
  hasKeys: boolean,
): unknown {
  const shown = type === "ok" ? result ?? value : value;
  return hasKeys && Array.isArray(value)
    ? valueAtKey({ f, value: shown }, value[0])
    : shown;
}

/**
 * Describes an operation, as in `read 3`, `write 3`, `cas 1 → 2` or `acquire`.
 */
function describeOperation(operation: Operation, hasKeys: boolean): string {
  const { f, type } = operation;
  const value = valueOf(operation, hasKeys);
  if (f === "cas") {
    const [from, to] = Array.isArray(value) ? value : [];
    return `cas ${formatValue(from)} → ${formatValue(to)}`;
  }
  if (f === "read" && type !== "ok") {
    return type === "fail" ? "read nothing" : "read ?";
  }
  const isSilent = f !== "read" && (value ?? null) === null;
  return isSilent ? f : `${f} ${formatValue(value)}`;
}

/**
 * Returns the value that an operation writes, or undefined if it writes
 * nothing.
 */
function written(operation: Operation, hasKeys: boolean): unknown {
  const value = valueOf(operation, hasKeys);
  if (operation.f === "write") return value;
  return operation.f === "cas" && Array.isArray(value) ? value[1] : undefined;
}

function valueAfter(
  { operations }: RunDocument,
  hasKeys: boolean,
  order: readonly number[],
): string {
  const isRegister = operations.every(({ f }) =>
    f === "read" || f === "write" || f === "cas"
  );
  if (!isRegister) return "";
  const after = (at: number) => written(operations[at], hasKeys);
  const last = order.findLast((at) => after(at) !== undefined);
  return last === undefined ? "nothing" : formatValue(after(last));
}

/**
 * The bar that represents one operation. Each invocation or completion is one
 * horizontal step, regardless of the time elapsed.
 */
export interface Bar {
  /** The index of the operation in `run.operations`. */
  readonly operation: number;
  /**
   * The index of the operation's client in {@linkcode RegisterPicture.clients}.
   */
  readonly row: number;
  readonly from: number;
  readonly to: number;
  /** Whether the completion time is unknown. */
  readonly isOpen: boolean;
  readonly text: string;
  /**
   * The operation's status. `placed` means that it is part of the longest valid
   * order, `stuck` means that it cannot come next in that order, and `failed`
   * means that it had no effect.
   */
  readonly kind: "placed" | "stuck" | "failed" | "other";
  /**
   * The operation's number in the order, counted from 1, and its linearization
   * point.
   */
  readonly place?: { readonly number: number; readonly at: number };
}

/** The layout of some of a register's operations. */
export interface RegisterPicture {
  /**
   * The indexes in `run.clients` of the clients that performed these
   * operations.
   */
  readonly clients: readonly number[];
  readonly bars: readonly Bar[];
  /** The number of events. Each event is one step to the right. */
  readonly steps: number;
  /** The time of each event, in ms. */
  readonly times: readonly number[];
  /** The bars of the linearized operations, in order. */
  readonly path: readonly Bar[];
  /**
   * The `stuck` operation that completed first. This operation has no valid
   * linearization point.
   */
  readonly misfit?: Bar;
}

/** Lays out the operations whose indexes are listed in `shown`. */
export function registerPicture(
  { operations }: RunDocument,
  { key, failure }: Register,
  shown: readonly number[],
): RegisterPicture {
  const events = shown.flatMap((at) => {
    const { index, completed, start, end, type } = operations[at];
    const ends = completed !== undefined && end !== undefined &&
      type !== "info";
    return [
      { at, index, time: start, isEnd: false },
      ...ends ? [{ at, index: completed, time: end, isEnd: true }] : [],
    ];
  }).sort((a, b) => a.index - b.index);
  const from = new Map<number, number>();
  const to = new Map<number, number>();
  events.forEach(({ at, isEnd }, step) => (isEnd ? to : from).set(at, step));
  const steps = events.length;
  const clients = [...new Set(shown.map((at) => operations[at].client))]
    .sort((a, b) => a - b);
  const places = placesOf(failure, from, to, steps);
  const stuck = new Set(failure?.stuck);
  const bars = shown.map((at): Bar => {
    const operation = operations[at];
    const place = places.get(at);
    const kind = stuck.has(at)
      ? "stuck"
      : place
      ? "placed"
      : operation.type === "fail"
      ? "failed"
      : "other";
    return {
      operation: at,
      row: clients.indexOf(operation.client),
      kind,
      place,
      from: from.get(at) ?? 0,
      to: to.get(at) ?? steps,
      isOpen: !to.has(at),
      text: describeOperation(operation, key !== undefined),
    };
  });
  return {
    clients,
    bars,
    steps,
    times: events.map(({ time }) => time),
    path: bars.filter(({ place }) => place !== undefined)
      .sort((a, b) => (a.place?.number ?? 0) - (b.place?.number ?? 0)),
    misfit: bars.filter(({ kind }) => kind === "stuck")
      .reduce<Bar | undefined>(
        (first, bar) => first && first.to <= bar.to ? first : bar,
        undefined,
      ),
  };
}

/**
 * Chooses a linearization point for each operation in the longest valid order,
 * as far as possible from the earliest and latest points allowed. The earliest
 * point is never after the latest, because the order respects real time.
 */
function placesOf(
  failure: Linearization | undefined,
  from: ReadonlyMap<number, number>,
  to: ReadonlyMap<number, number>,
  steps: number,
): Map<number, { number: number; at: number }> {
  const { order = [], omitted = 0 } = failure ?? {};
  const numbered = order.map((at, i) => ({ at, number: omitted + i + 1 }))
    .filter(({ at }) => from.has(at));
  const earliest: number[] = [];
  numbered.reduce((bound, { at }, i) => {
    return earliest[i] = Math.max(bound, from.get(at) ?? 0);
  }, 0);
  const latest: number[] = [];
  numbered.reduceRight((bound, { at }, i) => {
    return latest[i] = Math.min(bound, to.get(at) ?? steps);
  }, steps);
  const found = new Map<number, { number: number; at: number }>();
  for (let i = 0, end = 0; i < numbered.length; i = end) {
    // If several points have the same bounds, space them evenly between those
    // bounds.
    while (earliest[end] === earliest[i] && latest[end] === latest[i]) end++;
    for (let j = i; j < end; j++) {
      const share = (j - i + 1) / (end - i + 1);
      const at = earliest[j] + (latest[j] - earliest[j]) * share;
      found.set(numbered[j].at, { number: numbered[j].number, at });
    }
  }
  return found;
}

/**
 * Returns the index of the first operation to display, so that a page of `size`
 * operations includes the end of the longest valid order.
 */
export function firstShown(
  { operations, failure }: Register,
  size: number,
): number {
  const at = failure ? operations.indexOf(failure.stuck[0]) : 0;
  const lastStart = Math.max(0, operations.length - size);
  return Math.min(lastStart, Math.max(0, at - Math.floor(size * 0.7)));
}
