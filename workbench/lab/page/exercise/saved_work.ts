/**
 * The learner's work on the exercises: code, opened hints and passed stages.
 *
 * @module
 */
import { allStages, type Exercise, type Stage } from "@glomers/exercises";
import type { Level, Outcomes } from "@glomers/search/exercises";
import { type SavedValues } from "../storage/saved_values.ts";

/** The last part of the key that records a pass at each level. */
const LEVEL_KEYS: Readonly<Record<Level, string>> = {
  "strict": "passed",
  "fly.io": "passedFlyIo",
};

/** The summary of a stage's last finished check. */
export interface LastResult {
  /** The program that was checked. */
  readonly code: string;
  readonly headline: string;
  /** The finding or the error, if the check failed. */
  readonly reason?: string;
  readonly level?: Level;
  /** The outcomes of both levels, unless an earlier release saved the result. */
  readonly outcomes?: Outcomes;
}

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

  /** Returns the highest level at which a stage has ever passed. */
  levelOf({ id }: Stage): Level | undefined {
    return (["strict", "fly.io"] as const).find((level) =>
      this.values.get(`stage.${id}.${LEVEL_KEYS[level]}`) === "true"
    );
  }

  /** Returns whether a stage has ever passed at either level. */
  hasPassed(stage: Stage): boolean {
    return this.levelOf(stage) !== undefined;
  }

  /** Returns the stage after the furthest passed one, or else a skipped stage. */
  nextStage(): Stage | undefined {
    const stages = allStages.map(({ stage }) => stage);
    const furthest = stages.findLastIndex((stage) => this.hasPassed(stage));
    return stages.at(furthest + 1) ??
      stages.find((stage) => !this.hasPassed(stage));
  }

  lastResult({ id }: Stage): LastResult | undefined {
    const saved = this.values.get(`stage.${id}.result`);
    try {
      return saved === undefined ? undefined : JSON.parse(saved);
    } catch (error) {
      console.warn(`The saved result of stage ${id} is damaged.`, error);
      return undefined;
    }
  }

  setLastResult({ id }: Stage, result: LastResult): void {
    this.values.set(`stage.${id}.result`, JSON.stringify(result));
  }

  markPassed({ id }: Stage, level: Level = "strict"): void {
    this.values.set(`stage.${id}.${LEVEL_KEYS[level]}`, "true");
  }
}
