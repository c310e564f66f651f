/**
 * Describes the point at which a value stopped spreading between nodes.
 *
 * @module
 */
import { type Cause, type Step } from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { JournalView, type Message } from "../journal_view.ts";
import { Carriers } from "./carriers.ts";

/**
 * The reason that a value stopped spreading, with the relevant events between
 * the client's request and the last read.
 */
export interface BreakPoint {
  readonly cause: Cause;
  readonly steps: readonly Step[];
}

/**
 * A condition that may distinguish the values that were lost from the others.
 */
export interface Pattern<Sample> {
  readonly matches: (sample: Sample) => boolean;
}

/**
 * The minimum number of samples needed in each group, lost and kept, to rule
 * out a coincidence.
 */
const MIN_SAMPLES = 3;

/**
 * Returns the first pattern that matches every lost sample and no other sample.
 */
export function findSeparatingPattern<
  Sample,
  Candidate extends Pattern<Sample>,
>(
  patterns: readonly Candidate[],
  lost: readonly Sample[],
  kept: readonly Sample[],
): Candidate | undefined {
  if (lost.length < MIN_SAMPLES || kept.length < MIN_SAMPLES) return undefined;
  return patterns.find(({ matches }) =>
    lost.every(matches) && !kept.some(matches)
  );
}

/** Returns the messages between servers that carried at least one value. */
export function valueMessages(run: RunDocument): Message[] {
  const carriers = Carriers.of(run);
  return JournalView.of(run).serverMessages()
    .filter((message) => carriers.valuesOf(message).length > 0);
}

/** Returns the time at which a client's request reached its node. */
export function arrivalOf(run: RunDocument, origin: Operation): number {
  return JournalView.of(run).clientRequest(origin)?.ended ?? origin.start;
}

/**
 * Returns whether any node was killed. This matters because the effects of a
 * kill can be mistaken for a bug in the node program.
 */
export function hasKills({ faults }: RunDocument): boolean {
  return faults.some(({ kind }) => kind === "kill");
}
