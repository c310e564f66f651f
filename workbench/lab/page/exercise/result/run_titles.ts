/**
 * Names the run that the exercise screen displays.
 *
 * @module
 */
import { type ShownRun } from "../../../run/check/stage_check.ts";

export function titleOf({ role, seed }: ShownRun): string {
  switch (role) {
    case "first":
      return "First failing run";
    case "smallest":
      return "Smallest failing run";
    case "smaller":
      return "Failing run (shrinking gave up)";
    case "fixed":
      return `Seed ${seed}, which now passes`;
    case "chosen":
    case "sample":
      return `Seed ${seed}`;
  }
}
