/**
 * The learner's work on the exercises: code, opened hints and passed stages.
 *
 * @module
 */
import { type Exercise, type Stage } from "@glomers/maelstrom/exercises";
import { type SavedValues } from "../storage/saved_values.ts";

/** A typed view of the saved values that belong to the exercises. */
export class SavedWork {
  constructor(private readonly values: SavedValues) {}

  /** Returns the program that all stages share, unless it is unedited. */
  code({ id }: Exercise): string | undefined {
    return this.values.get(`exercise.${id}.typescript`);
  }

  /** Saves a program. `undefined` restores the starter. */
  setCode({ id }: Exercise, code: string | undefined): void {
    this.values.set(`exercise.${id}.typescript`, code);
  }

  /** Returns the number of hints that the learner has opened. */
  openedHints({ id, hints }: Stage): number {
    const count = Number(this.values.get(`stage.${id}.hints`));
    if (!Number.isInteger(count) || count < 0) return 0;
    return Math.min(count, hints.length);
  }

  openNextHint(stage: Stage): void {
    const count = this.openedHints(stage) + 1;
    this.values.set(`stage.${stage.id}.hints`, `${count}`);
  }

  hasPassed({ id }: Stage): boolean {
    return this.values.get(`stage.${id}.passed`) === "true";
  }

  markPassed({ id }: Stage): void {
    this.values.set(`stage.${id}.passed`, "true");
  }
}
