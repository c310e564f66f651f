/**
 * Selects the part of the logs that fits in the picture, and arranges it as a
 * table of plain data.
 *
 * @module
 */
import { clamp } from "../../ring/layout.ts";
import {
  type ClusterState,
  linkKey,
  type NodeState,
} from "../../ring/state.ts";
import { sidesOf } from "@glomers/analysis";
import {
  type EntryState,
  type LogCallout,
  type LogsNow,
  type NodeLog,
  type ShownEntry,
} from "./logs_now.ts";

/** The number of columns and rows that fit in the picture. */
export interface Capacity {
  readonly columns: number;
  readonly rows: number;
}

interface Column {
  readonly position: number;
  /** The index or offset. Absent after the last offset of the run. */
  readonly name?: string;
  /** The term of the reference log's entry. */
  readonly term?: number;
}

export interface LogCell {
  readonly state: EntryState | "empty" | "compacted";
  readonly entry?: ShownEntry;
  /**
   * Whether the cell shows its term, because the column's heading is not
   * enough.
   */
  readonly showsTerm: boolean;
  /** Whether the callout points to this cell. */
  readonly isMarked: boolean;
}

export interface FrameRow
  extends Pick<NodeLog, "node" | "role" | "isLeader" | "term"> {
  readonly status: NodeState["is"];
  /** Whether a partition separates this row from the previous row. */
  readonly isAfterPartition: boolean;
  readonly cells: readonly LogCell[];
  /** The row's last index or offset, if it is outside the visible columns. */
  readonly endsAt?: string;
}

/** Consecutive columns whose entries have the same term, or no term. */
interface TermSpan {
  readonly term: number | undefined;
  length: number;
}

export interface LogFrame {
  readonly columns: readonly Column[];
  readonly terms: readonly TermSpan[];
  readonly rows: readonly FrameRow[];
  /** The number of nodes for which there is no room. */
  readonly omitted: number;
  /** Whether links are partitioned in a way that the rows cannot show. */
  readonly hasPartialPartition: boolean;
}

export function frameOf(
  now: LogsNow,
  cluster: ClusterState,
  capacity: Capacity,
): LogFrame {
  const columns = columnsOf(now, capacity.columns);
  const sides = sidesIn(now.logs.map(({ node }) => node), cluster);
  const sideOf = ({ node }: NodeLog) =>
    sides?.findIndex((side) => side.includes(node)) ?? 0;
  const shown = mostRelevant(now, capacity.rows)
    .toSorted((a, b) => sideOf(a) - sideOf(b));
  const isMixed = columns.map(({ position, term }) =>
    shown.some((log) => (log.at(position)?.term ?? term) !== term)
  );
  const rows = shown.map((log, i): FrameRow => {
    const { node, role, isLeader, term } = log;
    const last = log.end - 1;
    const isEndVisible = columns.some(({ position }) => position === last);
    return {
      node,
      role,
      isLeader,
      term,
      status: cluster.nodes.get(node)?.is ?? "up",
      isAfterPartition: i > 0 && sideOf(log) !== sideOf(shown[i - 1]),
      cells: columns.map(({ position }, column) =>
        cellOf(log, position, isMixed[column], now.callout)
      ),
      endsAt: isEndVisible || last < now.start ? undefined : now.nameOf(last),
    };
  });
  return {
    columns,
    terms: termSpans(columns),
    rows,
    omitted: now.logs.length - rows.length,
    hasPartialPartition: sides === undefined,
  };
}

/** Returns the columns around the callout, or otherwise the last columns. */
function columnsOf(now: LogsNow, count: number): Column[] {
  const { start, logs, callout, reference } = now;
  const end = Math.max(...logs.map(({ end }) => end));
  const latest = Math.max(start, end - count);
  const from = callout === undefined ? latest : clamp(
    callout.position - Math.floor(count / 2),
    start,
    Math.max(latest, callout.position + 1 - count),
  );
  return Array.from({ length: count }, (_, i) => ({
    position: from + i,
    name: now.nameOf(from + i),
    term: reference?.at(from + i)?.term,
  }));
}

function cellOf(
  log: NodeLog,
  position: number,
  showsTerm: boolean,
  callout: LogCallout | undefined,
): LogCell {
  const entry = log.at(position);
  const isMarked = callout?.node === log.node && callout.position === position;
  const absent = position < log.first ? "compacted" : "empty";
  const state = isMarked ? "wrong" : entry?.state ?? absent;
  return { state, entry, showsTerm, isMarked };
}

function termSpans(columns: readonly Column[]): TermSpan[] {
  const spans: TermSpan[] = [];
  for (const { term } of columns) {
    const last = spans.at(-1);
    if (last !== undefined && last.term === term) last.length++;
    else spans.push({ term, length: 1 });
  }
  return spans;
}

/** Returns the logs that fit, including those that the callout compares. */
function mostRelevant(
  { logs, callout, reference }: LogsNow,
  count: number,
): NodeLog[] {
  const marked = logs.find(({ node }) => node === callout?.node);
  const contrast = callout && logs.find((log) => {
    const entry = log.at(callout.position);
    return log !== marked && entry !== undefined && entry.state !== "wrong";
  });
  const leaders = logs.filter(({ isLeader }) => isLeader);
  const byPriority = new Set([
    marked,
    reference,
    contrast,
    ...leaders,
    ...logs,
  ]);
  byPriority.delete(undefined);
  const chosen = new Set(byPriority.values().take(count));
  return logs.filter((log) => chosen.has(log));
}

/**
 * Returns the groups of nodes that can communicate, or undefined if the
 * partition does not split the nodes into separate groups. The groups are
 * ordered by their first node, so that few rows move when a partition begins.
 */
function sidesIn(
  nodes: readonly string[],
  { cuts }: ClusterState,
): string[][] | undefined {
  const blocked = nodes.map((node): [string, string[]] => [
    node,
    nodes.filter((sender) =>
      cuts.get(linkKey(node, sender))?.blockedReceivers.includes(node)
    ),
  ]);
  const firstOf = (side: readonly string[]) => nodes.indexOf(side[0]);
  return sidesOf(Object.fromEntries(blocked))
    ?.toSorted((a, b) => firstOf(a) - firstOf(b));
}
