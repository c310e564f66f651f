/**
 * Lists typical answers to the stages, and what the check must conclude.
 *
 * A wrong answer violates the task as it is written. Ignoring a hint is not
 * enough, so slow or unusual designs are among the correct answers.
 *
 * @module
 */
import { type Answer, type WrongAnswer } from "./answer.ts";
import * as broadcast from "./lists/broadcast.ts";
import * as counter from "./lists/counter.ts";
import * as echo from "./lists/echo.ts";
import * as kafka from "./lists/kafka.ts";
import * as linKv from "./lists/lin_kv.ts";
import * as txn from "./lists/txn.ts";
import * as uniqueIds from "./lists/unique_ids.ts";

const lists = [echo, uniqueIds, broadcast, counter, kafka, txn, linKv];

export const correctAnswers: readonly Answer[] = lists.flatMap((list) =>
  list.correct
);

export const wrongAnswers: readonly WrongAnswer[] = lists.flatMap((list) =>
  list.wrong
);
