import {
  type History,
  isClient,
  NEMESIS,
  type Op,
} from "../../history/history.ts";
import { seconds } from "../../findings/words.ts";
import {
  DISTURBANCE,
  type FaultKind,
  kindBegunBy,
  kindEndedBy,
} from "./fault_kinds.ts";

/** The period during which a fault was active. */
export interface FaultPeriod {
  /**
   * The type of fault: `kill`, `pause`, `start-partition`, `remove-member`, or
   * the name of a custom fault.
   */
  readonly f: string;
  /** The description of the fault, unless it is a custom one. */
  readonly kind?: FaultKind;
  /**
   * The event that started the fault. It has `byHand` set if it came from a
   * fault script.
   */
  readonly begin: Op;
  /**
   * The event that ended the fault. It equals `begin` for an instantaneous
   * fault, and is absent if the run ended first.
   */
  readonly end?: Op;
  /**
   * The affected nodes, if they differ from the nodes listed in `begin`, for
   * example because the user ended the fault early on some of those nodes.
   */
  readonly only?: readonly string[];
  /**
   * Whether the request that started the fault had an indeterminate outcome.
   */
  readonly isUnsure?: boolean;
}

/**
 * The event names for the requests that `--nemesis membership` sends to remove
 * or add a node. Each request is recorded as two events, and the second event
 * has the outcome in its `ended` field. The events listed in `plans` come
 * before and after the requests and record what the nemesis intended to do.
 */
const REMOVAL = "remove-member";
const ADDITION = "add-member";
const plans: ReadonlySet<string> = new Set(["remove-members", "add-members"]);

/**
 * Returns the node that a membership request adds or removes, or undefined for
 * other events.
 */
function subjectOf({ f, value }: Op): string | undefined {
  return (f === REMOVAL || f === ADDITION) && typeof value === "object" &&
      value !== null && "node" in value && "asked" in value
    ? `${value.node}`
    : undefined;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

const namesIn = (value: unknown): string[] =>
  Array.isArray(value) ? value.map(String) : [];

/**
 * Returns the map key that pairs a manual fault with the event that ends it.
 * The key includes the node names, so that a kill is paired with the restart of
 * the same node even if several faults overlap.
 */
const manualKey = (end: string, names: readonly string[]) =>
  JSON.stringify([end, ...names.toSorted()]);

/** Returns the periods of all faults, in the order in which they began. */
export function faultPeriods(history: History): FaultPeriod[] {
  const periods: Mutable<FaultPeriod>[] = [];
  /**
   * The active faults. A built-in fault is keyed by the event that will end it,
   * and a custom fault by its number.
   */
  const active = new Map<unknown, typeof periods>();
  const close = (key: unknown, op: Op) => {
    for (const period of active.get(key) ?? []) period.end = op;
    active.delete(key);
  };
  /**
   * Ends a fault that the nemesis injected, but only for one node. The fault
   * stays active for the other nodes.
   */
  const release = (end: string, node: string, op: Op) => {
    for (const period of active.get(end) ?? []) {
      const names = period.only ?? namesIn(period.begin.value);
      if (!names.includes(node)) continue;
      period.only = names.filter((name) => name !== node);
      const released = { ...period, only: [node], end: op };
      periods.splice(periods.indexOf(period), 0, released);
    }
  };
  const addManualEvent = (op: Op) => {
    const { f, value } = op;
    const names = namesIn(value);
    const end = kindBegunBy(op)?.end;
    const isEnd = kindEndedBy(op) !== undefined;
    // Killing a node also ends its pause.
    const over = f === "kill" ? "resume" : isEnd ? f : undefined;
    if (over !== undefined) {
      close(manualKey(over, names), op);
      for (const node of names) release(over, node, op);
    }
    if (isEnd) return;
    const period: FaultPeriod = end === undefined
      ? { f, begin: op, end: op }
      : { f, begin: op };
    periods.push(period);
    if (end !== undefined) active.set(manualKey(end, names), [period]);
  };
  const addMembershipEvent = (op: Op, node: string) => {
    const { f, ended } = op;
    const key = JSON.stringify([REMOVAL, node]);
    if (f === ADDITION) {
      if (ended === "ok") close(key, op);
    } else if (ended === undefined) {
      const period = { f, begin: op, only: [node], isUnsure: true };
      periods.push(period);
      active.set(key, [...active.get(key) ?? [], period]);
    } else if (ended === "ok") {
      for (const period of active.get(key) ?? []) delete period.isUnsure;
    } else if (ended === "fail") {
      const refused = active.get(key)?.pop();
      if (refused) periods.splice(periods.indexOf(refused), 1);
    }
  };
  for (const op of history) {
    if (op.process !== NEMESIS) continue;
    const { f, fault } = op;
    if (plans.has(f) || op.isEffect && f === DISTURBANCE) continue;
    const subject = subjectOf(op);
    if (subject !== undefined) {
      addMembershipEvent(op, subject);
      continue;
    }
    if (op.byHand === true) {
      addManualEvent(op);
      continue;
    }
    if (f === "kill") {
      for (const node of namesIn(op.value)) {
        close(manualKey("resume", [node]), op);
        if (op.isEffect) release("resume", node, op);
      }
    }
    const end = kindBegunBy(op)?.end;
    const isBuiltInEnd = kindEndedBy(op) !== undefined;
    const key = end ?? (isBuiltInEnd ? f : fault);
    const open = active.get(key) ?? [];
    const begins = end !== undefined ||
      !isBuiltInEnd && fault !== undefined && open.length === 0;
    if (begins) {
      const period = { f, begin: op };
      periods.push(period);
      active.set(key, [...open, period]);
    } else {
      close(key, op);
    }
  }
  return periods.filter(({ only }) => only?.length !== 0).map((period) => ({
    ...period,
    kind: kindBegunBy(period.begin),
  }));
}

/**
 * Returns the reason why a node exited by itself, if the event records such an
 * exit.
 */
export const exitReasonOf = ({ f, why }: Op): string | undefined =>
  f === "kill" && typeof why === "string" ? why : undefined;

/** Checks whether a built-in fault lists no node or blocks no link. */
export function isEmptyFault({ f, value }: Pick<Op, "f" | "value">): boolean {
  return kindBegunBy({ f })?.end !== undefined && typeof value === "object" &&
    value !== null &&
    Object.values(value).flat().length === 0;
}

/**
 * Returns the first event of each fault that is known to have had an effect.
 * That excludes empty faults, unacknowledged or repeated removals, and kills or
 * pauses of nodes that were already dead.
 */
export function effectiveFaults(history: History): Op[] {
  const begins = new Set<Op>();
  let active: FaultPeriod[] = [];
  for (const period of faultPeriods(history)) {
    const { f, begin, isUnsure } = period;
    if (isUnsure || isEmptyFault(begin)) continue;
    active = active.filter(({ end }) => !end || end.index > begin.index);
    const preventedBy = f === "pause" ? "kill" : f;
    const gone = active.filter(({ f }) => f === preventedBy).flatMap(victimsOf);
    const nodes = victimsOf(period);
    if (nodes.length === 0 || nodes.some((node) => !gone.includes(node))) {
      begins.add(begin);
    }
    if (f === "kill" || f === REMOVAL) active.push(period);
  }
  return [...begins].filter(({ isEffect }) => !isEffect);
}

/**
 * Counts the faults of each kind, in order of first occurrence. Returns strings
 * such as `2 partitions`, `1 kill` or, for a custom nemesis, `3 x slow-disk`.
 * Manual faults are counted separately, and faults without an effect not at all.
 */
export function countFaults(history: History): string[] {
  const groups = Map.groupBy(
    effectiveFaults(history),
    (begin) => nounOf(begin, 1),
  );
  return [...groups.values()].map((group) =>
    `${group.length} ${nounOf(group[0], group.length)}`
  );
}

function nounOf(begin: Op, count: number): string {
  const isManual = begin.byHand === true;
  if (!isManual && exitReasonOf(begin) !== undefined) {
    return count === 1
      ? "node that stopped by itself"
      : "nodes that stopped by themselves";
  }
  const kind = kindBegunBy(begin);
  const noun = kind ? kind.noun + (count === 1 ? "" : "s") : `x ${begin.f}`;
  return isManual ? `${noun} (manual)` : noun;
}

/** Checks whether a fault killed or paused the node. */
export function isDown(node: string, { kind, begin, only }: FaultPeriod) {
  return (kind?.effect === "stops-nodes" || kind?.effect === "pauses-nodes") &&
    (only ?? namesIn(begin.value)).includes(node);
}

/**
 * Checks whether a manual fault dropped or delayed a message between a node and
 * a client.
 */
export function disruptsClient(op: Op, node?: string): boolean {
  const { names } = instantFaultOf(op) ?? {};
  const effect = kindBegunBy(op)?.effect;
  return (effect === "drops-messages" || effect === "delays-messages") &&
    names !== undefined &&
    (node === undefined || names.includes(node)) && names.some(isClient);
}

/**
 * Returns the nodes whose messages could not reach `node` during a partition.
 */
export function unheardBy(
  node: string,
  { kind, begin: { value, byHand } }: FaultPeriod,
): string[] {
  if (kind?.effect !== "blocks-links") return [];
  if (byHand === true && Array.isArray(value)) {
    return value.includes(node)
      ? value.map(String).filter((peer) => peer !== node)
      : [];
  }
  return namesIn(Object(value)[node]);
}

/** Returns the nodes that `node` could not reach during a one-way partition. */
const unreachableFrom = (node: string, period: FaultPeriod) =>
  period.kind?.isOneWay
    ? victimsOf(period).filter((peer) => unheardBy(peer, period).includes(node))
    : [];

/** Returns the affected nodes that are listed in a fault's event. */
export function victimsOf(
  { begin, only }: Pick<FaultPeriod, "begin" | "only">,
): string[] {
  const { value } = begin;
  if (only !== undefined) return [...only];
  const point = instantFaultOf(begin);
  if (point !== undefined) return [...point.names];
  return typeof value === "string"
    ? [value]
    : Array.isArray(value)
    ? value.map(String)
    : Object.keys(value ?? {});
}

/**
 * Returns the participants and a description of an instantaneous manual fault,
 * such as a dropped message or a clock change.
 */
export function instantFaultOf(
  { byHand, f, value }: Op,
): { readonly names: readonly string[]; readonly text: string } | undefined {
  if (byHand !== true || typeof value !== "object" || value === null) {
    return undefined;
  }
  if ("message" in value && "src" in value && "dest" in value) {
    const { message, src, dest } = value;
    const how = "by" in value ? `delayed by ${value.by} ms` : `${f}d`;
    return {
      names: [`${src}`, `${dest}`],
      text: `message ${message} from ${src} to ${dest} was ` +
        (f === "drop" ? "lost" : how),
    };
  }
  if ("node" in value && "by" in value) {
    return {
      names: [`${value.node}`],
      text: `the clock of ${value.node} was set ${
        Number(value.by) < 0 ? "back" : "forward"
      } by ${Math.abs(Number(value.by))} ms`,
    };
  }
  return undefined;
}

/**
 * The maximum number of faults to describe in one sentence. The rest are only
 * counted.
 */
const MAX_FAULTS = 4;

/**
 * Describes in one sentence the faults that affected the nodes of `ops` between
 * the first and the last of those operations. If there were none, describes the
 * faults on other nodes in that period. Returns an empty string if no node was
 * affected.
 */
export function meanwhile(
  periods: readonly FaultPeriod[],
  ops: readonly Op[],
): string {
  const from = Math.min(...ops.map(({ time }) => time));
  const to = Math.max(...ops.map(({ time }) => time));
  const within = periods.filter(({ begin, end }) =>
    begin.time <= to && (end?.time ?? Infinity) >= from
  );
  const concerned = ops.flatMap(({ node }) => node ?? []);
  const description = describeFaults(within, concerned) ||
    describeFaults(within, within.flatMap(victimsOf));
  return description === "" ? "" : `Meanwhile ${description}.`;
}

/** Describes what faults did to some nodes, in clauses that semicolons separate. */
export function describeFaults(
  periods: readonly FaultPeriod[],
  ids: readonly string[],
): string {
  const nodes = [...new Set(ids)];
  const clauses = periods.flatMap((period) => {
    const { f, begin, end } = period;
    const until = end === undefined ? "the end" : seconds(end);
    const when = `from ${seconds(begin)} to ${until}`;
    const point = instantFaultOf(begin);
    if (point !== undefined) {
      return point.names.some((name) => nodes.includes(name))
        ? [`${point.text} at ${seconds(begin)} (manual)`]
        : [];
    }
    if (f === REMOVAL) {
      const what = period.isUnsure ? "possibly not a member" : "not a member";
      return victimsOf(period).filter((name) => nodes.includes(name))
        .map((name) => `${name} was ${what} ${when}`);
    }
    const manual = begin.byHand === true ? " (manual)" : "";
    if (period.kind === undefined && manual === "") {
      const names = victimsOf(period);
      // A fault that names no nodes affects the whole cluster.
      if (names.length === 0) return [`the fault ${f} was active ${when}`];
      const found = names.filter((name) => nodes.includes(name));
      return found.length > 0
        ? [`the fault ${f} affected ${list(found)} ${when}`]
        : [];
    }
    return nodes.flatMap((node) => {
      if (isDown(node, period)) {
        const why = exitReasonOf(begin);
        if (why !== undefined) {
          return [`${node} stopped by itself (${why}) and was down ${when}`];
        }
        const what = f === "kill" ? "killed and was down" : "paused";
        return [`${node} was ${what} ${when}${manual}`];
      }
      const cut = unheardBy(node, period);
      const deaf = unreachableFrom(node, period);
      const what = [
        ...cut.length > 0 ? [`could not receive from ${list(cut)}`] : [],
        ...deaf.length > 0 ? [`could not send to ${list(deaf)}`] : [],
      ].join(" and ");
      return what === "" ? [] : [`${node} ${what} ${when}${manual}`];
    });
  });
  const more = clauses.length - MAX_FAULTS;
  if (more > 0) clauses.splice(MAX_FAULTS, more, `and ${more} more`);
  return clauses.join("; ");
}

function list(names: readonly string[]): string {
  const maxNames = 6;
  return names.length <= maxNames
    ? names.join(", ")
    : `${names.slice(0, maxNames).join(", ")} and ${
      names.length - maxNames
    } more`;
}
