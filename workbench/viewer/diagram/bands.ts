/**
 * Lays out faults as labeled bands and computes the incarnations of each node.
 *
 * @module
 */
import {
  type Fault,
  namesOf,
  type RunDocument,
  sidesOf,
} from "@glomers/analysis";
import { type Span } from "./messages/causality.ts";

/** The labeled band that shows a fault above the lanes. */
export interface Band extends Span {
  /** Index into the run's faults. */
  readonly fault: number;
  /** The row of the band, counted from the top. */
  readonly row: number;
  readonly label: string;
}

/**
 * The maximum number of rows. Further overlapping faults share the last row.
 */
const MAX_ROWS = 3;

/**
 * Returns a band for each fault, placing overlapping faults in different rows.
 */
export function bandsOf({ faults, duration }: RunDocument): Band[] {
  const ends: number[] = [];
  return faults.map((fault, i): Band => {
    const { start, end = duration } = fault;
    const free = ends.findIndex((rowEnd) => rowEnd <= start);
    const row = Math.min(free >= 0 ? free : ends.length, MAX_ROWS - 1);
    ends[row] = Math.max(end, ends[row] ?? 0);
    return { fault: i, row, start, end, label: labelOf(fault) };
  });
}

/** Returns the number of rows that the bands occupy. */
export const rowsOf = (bands: readonly Band[]) =>
  Math.max(0, ...bands.map(({ row }) => row + 1));

function labelOf(fault: Fault): string {
  const { kind, f, nodes, unheard, label, byHand, why } = fault;
  const names = (side: readonly string[]) => namesOf(side) || "no nodes";
  const suffix = byHand ? " by script" : "";
  switch (kind) {
    case "partition":
      if (byHand) return `partition${suffix}: ${nodes.join(" – ")}`;
      return unheard && sidesOf(unheard)?.map(names).join(" | ") || label;
    case "kill":
      return `${why ? "crashed" : `killed${suffix}`}: ${names(nodes)}`;
    case "pause":
      return `paused${suffix}: ${names(nodes)}`;
    case "other":
      if (byHand) return `${label} (scripted)`;
      return `${f === "remove-member" ? "removed from cluster" : f}: ${label}`;
  }
}

/**
 * Maps each node to the index of its side of a partition. Index 0 is the side
 * with the fewest nodes.
 */
export function sideOf({ unheard }: Fault): ReadonlyMap<string, number> {
  const sides = unheard && sidesOf(unheard);
  return new Map(
    sides?.flatMap((side, i) => side.map((id) => [id, i] as const)),
  );
}

/**
 * Describes the senders from which a node cannot receive during a partition.
 * Returns undefined if there are none.
 */
export function describeBlockedSenders(
  { unheard }: Fault,
  node: string | undefined,
): string | undefined {
  const others = node === undefined ? undefined : unheard?.[node];
  return others && `${node} cannot receive from ${others.join(" ")}`;
}

/**
 * Returns a node's incarnations: the intervals from each start or restart to
 * the next kill or the end of the run.
 */
export function incarnationsOf(
  { faults, duration }: RunDocument,
  node: string,
): Span[] {
  const incarnations: Span[] = [];
  let start = 0;
  for (const fault of faults) {
    if (fault.kind !== "kill" || !fault.nodes.includes(node)) continue;
    if (fault.start > start) incarnations.push({ start, end: fault.start });
    start = Math.max(start, fault.end ?? Infinity);
  }
  if (start <= duration) incarnations.push({ start, end: duration });
  return incarnations;
}
