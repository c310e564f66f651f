/**
 * Arranges the path to a failure as a message diagram. Each entry has a row,
 * so the diagram shows the order of events and not the time between them.
 *
 * @module
 */
import { type TimelineEntry } from "@glomers/analysis/explanation";
import { isClient } from "@glomers/checkers/history";

/** A place in the diagram. Row 1.5 lies between the rows 1 and 2. */
export interface PathPoint {
  readonly lane: number;
  readonly row: number;
}

/** A message to one recipient. */
interface Arrow {
  readonly from: PathPoint;
  readonly to: PathPoint;
  readonly isLost: boolean;
}

/**
 * A fault, as a band on one node's lane. It has no badge, because an arrow that
 * passed the badge would seem to end there.
 */
interface FaultMark extends PathPoint {
  /** The row at which the fault ended. */
  readonly endRow: number;
}

export interface PathLayout {
  /** The names of the lanes, from left to right. */
  readonly lanes: readonly string[];
  readonly arrows: readonly Arrow[];
  /** The events without a message, such as timers. */
  readonly events: readonly PathPoint[];
  readonly faults: readonly FaultMark[];
}

/** The name of the lane that all clients share. */
const CLIENTS = "clients";

const laneName = (party: string): string => isClient(party) ? CLIENTS : party;

export function layOutPath(entries: readonly TimelineEntry[]): PathLayout {
  const lanes = lanesOf(entries);
  const point = (party: string, row: number): PathPoint => ({
    lane: lanes.indexOf(laneName(party)),
    row,
  });
  const arrows: Arrow[] = [];
  const events: PathPoint[] = [];
  const faults: FaultMark[] = [];
  for (const [row, entry] of entries.entries()) {
    const { fault, nodes = [], until = 0, from, to = [], node } = entry;
    if (fault !== undefined) {
      const endRow = Math.max(row + 0.5, gapBefore(entries, until));
      for (const affected of nodes) {
        faults.push({ ...point(affected, row - 0.5), endRow });
      }
    }
    if (from !== undefined) {
      const start = point(from, sendingRow(entries, row));
      const isLost = entry.isLost === true;
      for (const recipient of to) {
        arrows.push({ from: start, to: point(recipient, row), isLost });
      }
    } else if (node !== undefined && fault === undefined) {
      events.push(point(node, row));
    }
  }
  return { lanes, arrows, events, faults };
}

/** Returns the lanes of the clients, the nodes and the services, in that order. */
function lanesOf(entries: readonly TimelineEntry[]): string[] {
  const parties = entries
    .flatMap(({ node, from, to, nodes }) => [node, from, to, nodes].flat())
    .filter((party) => party !== undefined);
  const rank = (name: string): number =>
    name === CLIENTS ? 0 : /^n\d+$/.test(name) ? 1 : 2;
  return [...new Set(parties.map(laneName))].toSorted((a, b) =>
    rank(a) - rank(b) || a.localeCompare(b, "en", { numeric: true })
  );
}

/** Returns the gap above the first entry that is not earlier than a time. */
function gapBefore(entries: readonly TimelineEntry[], time: number): number {
  return entries.findLastIndex(({ at }) => at < time) + 0.5;
}

/** Returns the row at which the message of an entry left its sender. */
function sendingRow(entries: readonly TimelineEntry[], row: number): number {
  const { at, from = "", sentAt = at, message = Infinity } = entries[row];
  if (sentAt === at) return row;
  // A message with a higher ID cannot have arrived before this one was sent.
  const trigger = entries.findLastIndex((entry) =>
    entry.at === sentAt && !entry.isLost && (entry.message ?? -1) < message &&
    (entry.node === from || entry.to?.includes(from))
  );
  return trigger >= 0 ? trigger : gapBefore(entries, sentAt);
}
