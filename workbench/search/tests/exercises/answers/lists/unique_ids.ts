/**
 * Lists the answers to stage 2.
 *
 * @module
 */
import {
  type Answer,
  answer,
  lesson,
  mistakes,
  type WrongAnswer,
} from "../answer.ts";
import { awaitBeforeIncrement, interleaveIntegers } from "../unique_ids.ts";

const stages = ["2"];
const duplicated = /duplicated/;

export const correct: readonly Answer[] = [
  await lesson(stages, "unique_ids/2_name_and_count"),
  await lesson(stages, "unique_ids/3_name_and_time"),
  answer(stages, "every third integer", interleaveIntegers()),
];

export const wrong: readonly WrongAnswer[] = [
  { ...await lesson(stages, "unique_ids/1_count"), anomaly: duplicated },
  { ...await lesson(stages, "unique_ids/4_ask_one"), anomaly: /unavailable/ },
  {
    ...answer(stages, "await before the increment", awaitBeforeIncrement),
    anomaly: duplicated,
  },
  ...mistakes(stages, interleaveIntegers, {
    "node name only": duplicated,
    "millisecond only": duplicated,
    "node name and millisecond": duplicated,
    "millisecond and counter": duplicated,
    "random number below a million": duplicated,
    "sum of node number and counter": duplicated,
    "a range of 1000 IDs for each node": duplicated,
    "increment the counter without a lock": duplicated,
  }),
];
