/** Determines which picture illustrates a run's workload. @module */
import { hasBadges } from "../ring/badges.ts";
import { type RunDocument } from "@glomers/analysis";

export type PictureKind = "counter" | "txn" | "badges" | "ring";

const KINDS: ReadonlyMap<string, PictureKind> = new Map([
  ["g-counter", "counter"],
  ["pn-counter", "counter"],
  ["txn-rw-register", "txn"],
  ["txn-list-append", "txn"],
]);

/** Returns the picture for a run that shows no logs. */
export function pictureKindOf({ workload }: RunDocument): PictureKind {
  return KINDS.get(workload) ?? (hasBadges(workload) ? "badges" : "ring");
}

/**
 * Returns whether a run's picture explains its findings, in which case a report
 * needs no second diagram on its first screen.
 */
export function pictureExplains({ workload, nodes }: RunDocument): boolean {
  return nodes.length > 0 && KINDS.has(workload);
}
