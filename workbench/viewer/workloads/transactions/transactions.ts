/**
 * Prepares the evidence of isolation anomalies for display. Each anomaly is
 * shown either as a dependency cycle or as a chronological list of
 * transactions, with the relevant micro-operations marked.
 *
 * @module
 */
import { type Evidence } from "@glomers/checkers/history";
import { type RunDocument } from "@glomers/analysis";

/** A micro-operation, such as `append 3 7`. */
export interface ShownMicroOperation {
  readonly text: string;
  /** The micro-operation as the history records it. */
  readonly source: readonly unknown[];
  /** The text before the value. */
  readonly label: string;
  /** The value, if it is a single integer. */
  readonly token?: string;
  /** Whether this micro-operation is part of the anomaly. */
  readonly isAtIssue: boolean;
}

export interface ShownTransaction {
  /** The index of the transaction in `run.operations`. */
  readonly operation: number;
  /** The display name, such as `T1`. */
  readonly name: string;
  readonly micros: readonly ShownMicroOperation[];
}

/**
 * A dependency between two transactions, which are identified by their indexes
 * in the `AnomalyStory`.
 */
export interface ShownEdge {
  readonly from: number;
  readonly to: number;
  /** The kind of dependency: `ww`, `wr`, `rw`, `process` or `realtime`. */
  readonly kind: string;
  readonly why: string;
}

/** One occurrence of an anomaly. */
export interface AnomalyStory {
  readonly anomaly: string;
  /**
   * The explanation. Absent for a cycle, whose edges have their own
   * explanations.
   */
  readonly why?: string;
  readonly transactions: readonly ShownTransaction[];
  /**
   * The edges of the cycle, if the anomaly is a cycle. Each transaction has an
   * edge to the next transaction, and the last has an edge to the first.
   */
  readonly edges: readonly ShownEdge[];
}

/**
 * Returns the anomalies that have evidence, in the order in which the checker
 * reported them.
 */
export function storiesOf(
  { evidence, operations }: RunDocument,
): AnomalyStory[] {
  return evidence.flatMap((item): AnomalyStory[] => {
    if (item.kind === "cycle") return [cycle(item, operations)];
    return item.kind === "operations" ? [inTime(item, operations)] : [];
  });
}

/** The meaning of each kind of edge. */
export const kinds: Readonly<Record<string, string>> = {
  ww: "wrote a value that the next transaction overwrote",
  wr: "wrote a value that the next transaction read",
  rw: "read a value that the next transaction overwrote",
  process: "ran before the next transaction on the same client",
  realtime: "completed before the next transaction began",
};

type Operations = RunDocument["operations"];

/** Tests whether a micro-operation is part of the anomaly. */
type MicroPredicate = (micro: Micro) => boolean;

interface Micro {
  readonly isRead: boolean;
  readonly key: unknown;
  readonly value: unknown;
}

function cycle(
  { anomaly, steps }: Extract<Evidence, { kind: "cycle" }>,
  operations: Operations,
): AnomalyStory {
  const transactions = steps.map(({ operation }, i) => {
    const before = steps.at(i - 1);
    const predicates = [
      matchesSource(steps[i]),
      ...before ? [matchesTarget(before)] : [],
    ];
    return {
      operation,
      name: `T${i + 1}`,
      micros: microsOf(
        operations[operation],
        (micro) => predicates.some((matches) => matches(micro)),
        [steps[i].value, before?.value],
      ),
    };
  });
  const edges = steps.map(({ kind, why }, from) => ({
    from,
    to: (from + 1) % steps.length,
    kind,
    why,
  }));
  return { anomaly, transactions, edges };
}

type Step = Extract<Evidence, { kind: "cycle" }>["steps"][number];

/** Matches the micro-operation at which an edge starts. */
const matchesSource = ({ kind, key, value }: Step): MicroPredicate => (micro) =>
  key !== undefined && same(micro.key, key) &&
  (kind === "rw"
    ? micro.isRead && shows(micro, value)
    : !micro.isRead && same(micro.value, value));

/** Matches the micro-operation at which an edge ends. */
const matchesTarget =
  ({ kind, key, value, next }: Step): MicroPredicate => (micro) =>
    key !== undefined && same(micro.key, key) &&
    (kind === "wr"
      ? micro.isRead && shows(micro, value)
      : !micro.isRead && same(micro.value, next));

const same = (a: unknown, b: unknown) =>
  a === b || JSON.stringify(a) === JSON.stringify(b);

/**
 * Returns whether a micro-operation's value equals `version`. If the value is a
 * list, its last element may equal `version` instead.
 */
function shows({ value }: Micro, version: unknown): boolean {
  if (!Array.isArray(value)) return same(value ?? null, version ?? null);
  return same(value, version) || same(value.at(-1) ?? null, version ?? null);
}

function inTime(
  { anomaly, why, operations: at, key, values = [] }: Extract<
    Evidence,
    { kind: "operations" }
  >,
  operations: Operations,
): AnomalyStory {
  const ofKey: MicroPredicate = (micro) => same(micro.key, key);
  const ofValue: MicroPredicate = (micro) =>
    ofKey(micro) && values.some((value) =>
      same(micro.value, value) ||
      Array.isArray(micro.value) && micro.value.some((el) => same(el, value))
    );
  const transactions = at.toSorted((a, b) =>
    operations[a].start - operations[b].start
  ).map((operation, i): ShownTransaction => {
    const byValue = microsOf(operations[operation], ofValue, values);
    // If no micro-operation contains one of `values`, the missing value is
    // itself the anomaly, so mark every micro-operation on the key.
    const hasMatch = anomaly !== "lost-update" &&
      byValue.some(({ isAtIssue }) => isAtIssue);
    const micros = hasMatch
      ? byValue
      : microsOf(operations[operation], ofKey, []);
    return { operation, name: `T${i + 1}`, micros };
  });
  return { anomaly, why, transactions, edges: [] };
}

function microsOf(
  { value, result, type }: Operations[number],
  isAtIssue: MicroPredicate,
  kept: readonly unknown[],
): ShownMicroOperation[] {
  const items: unknown = type === "ok" ? result ?? value : value;
  if (!Array.isArray(items)) return [];
  return items.flatMap((item: unknown) => {
    if (!Array.isArray(item)) return [];
    const [f, key, value] = item;
    const micro = { isRead: f === "r", key, value };
    const name = f === "r" ? "read" : f === "w" ? "write" : f;
    const shown = Array.isArray(value)
      ? list(value, kept)
      : micro.isRead && (value ?? null) === null
      ? type === "ok" ? "nothing" : "?"
      : JSON.stringify(value);
    const label = `${name} ${JSON.stringify(key)}: `;
    const token = Number.isInteger(value) ? shown : undefined;
    return [{
      source: item,
      text: label + shown,
      label,
      token,
      isAtIssue: isAtIssue(micro),
    }];
  });
}

/**
 * Formats a list. For a long list, only the first element, the last four
 * elements and the elements in `kept` are shown.
 */
export function list(
  values: readonly unknown[],
  kept: readonly unknown[],
): string {
  const wanted = new Set(kept.map((value) => JSON.stringify(value)));
  const parts: string[] = [];
  values.forEach((value, i) => {
    const text = JSON.stringify(value);
    const isSeen = values.length <= 8 || i === 0 || i >= values.length - 4 ||
      wanted.has(text);
    if (isSeen) parts.push(text);
    else if (parts.at(-1) !== "…") parts.push("…");
  });
  return `[${parts.join(" ")}]`;
}

/**
 * Shortens a list of micro-operations to `limit` items. Micro-operations that
 * are part of the anomaly are always kept, even if they exceed the limit.
 */
export function shortened<T extends Pick<ShownMicroOperation, "isAtIssue">>(
  micros: readonly T[],
  limit: number,
): { readonly shown: readonly T[]; readonly omitted: number } {
  const others = limit - micros.filter(({ isAtIssue }) => isAtIssue).length;
  let left = others;
  const shown = micros.filter(({ isAtIssue }) => isAtIssue || left-- > 0);
  return { shown, omitted: micros.length - shown.length };
}
