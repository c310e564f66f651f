/**
 * Notes on behavior that is harmless here but can break a run on Maelstrom.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type RunRecord } from "../lifecycle.ts";
import { type Hazards } from "../test_result.ts";

/** Counts the hazards of a run. Returns undefined if it has none. */
export function countHazards(
  { unexpected, serviceRequestsAtEnd, maelstrom: { rejection } }: RunRecord,
): Hazards | undefined {
  const lateReplies = unexpected.unmatched("late").at(0)?.count ?? 0;
  return lateReplies + serviceRequestsAtEnd === 0 && rejection === undefined
    ? undefined
    : { lateReplies, serviceRequestsAtEnd, ...rejection && { rejection } };
}

/** Returns a note for each kind of hazard. */
export function hazardNotes(
  { lateReplies, serviceRequestsAtEnd, rejection }: Hazards,
): string[] {
  const notes: string[] = rejection === undefined ? [] : [rejection];
  if (lateReplies > 0) {
    notes.push(
      `The nodes answered ${counted(lateReplies, "request")} after the ` +
        "client had timed out. Maelstrom may stop reading a node that does so.",
    );
  }
  if (serviceRequestsAtEnd > 0) {
    notes.push(
      `The run ended with ${counted(serviceRequestsAtEnd, "request")} to a ` +
        "service in flight. Maelstrom may crash without a verdict if a " +
        "service replies after the nodes have stopped.",
    );
  }
  return notes;
}
