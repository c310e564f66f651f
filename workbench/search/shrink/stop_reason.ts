/**
 * The reasons for which the result of shrinking may be far from the smallest
 * failing run, in the words that the commands and the lab share.
 *
 * @module
 */

const CLAUSES = {
  runs: "gave up at its limit of runs",
  time: "gave up at its time limit",
  signal: "was interrupted",
  replay: "gave up because a replay did not fail in the same way",
  timing: "gave up on many delays that it could not remove singly or in groups",
} as const;

/** The reason why shrinking did not finish. */
export type StopReason = keyof typeof CLAUSES;

/** Returns the sentence that must accompany the size of an unfinished result. */
export function describeStop(reason: StopReason): string {
  return `Shrinking ${CLAUSES[reason]}, so a smaller run may fail too.`;
}
