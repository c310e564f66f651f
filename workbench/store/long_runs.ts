/**
 * Decides which runs are analyzed and drawn only on request.
 *
 * @module
 */
import { type Validity } from "@glomers/checkers/history";

/**
 * The number of operations above which analyzing and drawing a run takes longer
 * than the run itself.
 */
const LONG_RUN = 10_000;

/** The verdict and the size of a run or a history. */
export interface RunExtent {
  readonly valid: Validity;
  readonly operations: number;
}

/** Checks whether a run is long, and has no failure that needs explaining. */
export const isLongAndValid = ({ valid, operations }: RunExtent): boolean =>
  valid === true && operations > LONG_RUN;
