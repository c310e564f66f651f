/**
 * Links the cause of a finding to the lesson that explains it.
 *
 * @module
 */
import { type Cause, type Finding } from "@glomers/checkers/findings";
import { lessonFor } from "@glomers/maelstrom/lesson-links";

/** A cause as its detector reports it. */
export interface DetectedCause extends Cause {
  /**
   * A name that distinguishes mistakes with the same `type`. Results do not
   * include it.
   */
  readonly variant?: string;
}

/** Adds the lesson, if there is one, to a finding's cause. */
export function withLesson(workload: string, finding: Finding): Finding {
  if (finding.cause === undefined) return finding;
  const { type, text, variant, ...rest }: DetectedCause = finding.cause;
  const lesson = lessonFor(workload, variant ? `${type}/${variant}` : type);
  return {
    ...finding,
    cause: { type, text, ...lesson && { lesson }, ...rest },
  };
}
