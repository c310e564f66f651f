/**
 * Why something went wrong, and which lesson explains that.
 *
 * @module
 */
import { type Cause } from "../../checkers/findings/finding.ts";
import { Said } from "./sentence.tsx";

/** @param isInLab false: there are no lessons that a link could lead to */
export function Why({ cause: { type, text, lesson }, isInLab }: {
  readonly cause: Cause;
  readonly isInLab: boolean;
}) {
  return (
    <p class="cause" data-cause={type} data-lesson={lesson}>
      <Said text={text} /> {lesson !== undefined && (isInLab
        ? <a class="link" href={`#lesson/${lesson}`}>A lesson explains it.</a>
        : `The lab explains it in the lesson ${lesson}.`)}
    </p>
  );
}
