/**
 * The exercise screen's right column, which shows the result of a check.
 *
 * @module
 */
import { type ComponentChildren } from "preact";
import { type Stage } from "../../../exercises/exercise.ts";
import { type Check } from "./use_check.ts";

export interface ResultProps {
  readonly stage: Stage;
  readonly check: Check;
  /** Whether the editor's text differs from the program that was checked. */
  readonly isOutdated: boolean;
  /** Moves the editor's cursor to a line. */
  readonly showLine: (line: number) => void;
  /** The footer of a passing result, such as a link to the next stage. */
  readonly children?: ComponentChildren;
}

export function Result({ stage, check, children }: ResultProps) {
  return (
    <section class="check-result" aria-label="Result">
      <p>Stage {stage.id}, one run per seed</p>
      {check.state.status === "passed" && children}
    </section>
  );
}
