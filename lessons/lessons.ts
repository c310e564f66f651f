/**
 * Lists the lessons in reading order.
 *
 * @module
 */
import { broadcast } from "./broadcast/lesson.ts";
import { counter } from "./counter/lesson.ts";
import { echo } from "./echo/lesson.ts";
import { kafka } from "./kafka/lesson.ts";
import { type Lesson } from "./lesson.ts";
import { raft } from "./raft/lesson.ts";
import { txn } from "./txn/lesson.ts";
import { uniqueIds } from "./unique_ids/lesson.ts";

export const lessons: readonly Lesson[] = [
  echo,
  uniqueIds,
  broadcast,
  counter,
  kafka,
  txn,
  raft,
];
