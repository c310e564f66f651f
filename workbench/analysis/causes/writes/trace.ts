/**
 * The result of following a write through a store or between nodes.
 *
 * @module
 */
import { type Cause, type Step } from "@glomers/checkers/findings";

/** What happened to a write, and the events to add to the timeline. */
export interface Trace extends Cause {
  readonly steps: readonly Step[];
}
