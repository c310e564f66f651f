/**
 * Lists the exercises in the order in which a learner solves them.
 *
 * @module
 */
import { broadcast } from "./broadcast.ts";
import { counter } from "./counter.ts";
import { echo } from "./echo.ts";
import { type Exercise, type Stage } from "./exercise.ts";
import { kafka } from "./kafka.ts";
import { linKv } from "./lin_kv.ts";
import { txn } from "./txn.ts";
import { uniqueIds } from "./unique_ids.ts";

export const exercises: readonly Exercise[] = [
  echo,
  uniqueIds,
  broadcast,
  counter,
  kafka,
  txn,
  linKv,
];

/** A stage and the exercise to which it belongs. */
export interface ExerciseStage {
  readonly exercise: Exercise;
  readonly stage: Stage;
}

/** The stages of all exercises, in order. */
export const allStages: readonly ExerciseStage[] = exercises.flatMap(
  (exercise) => exercise.stages.map((stage) => ({ exercise, stage })),
);

/** Returns the stage with an ID such as `3c`, if it exists. */
export function findStage(id: string): ExerciseStage | undefined {
  return allStages.find(({ stage }) => stage.id === id);
}

/**
 * Returns the stage that follows a stage, which may belong to the next
 * exercise. Returns undefined for the last stage and for an unknown ID.
 */
export function nextStage(id: string): ExerciseStage | undefined {
  const index = allStages.findIndex(({ stage }) => stage.id === id);
  return index === -1 ? undefined : allStages[index + 1];
}
