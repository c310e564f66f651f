/** Accounts for every figure on the pages of the lessons. */
import { broadcast } from "./broadcast.ts";
import { counter } from "./counter.ts";
import { echo } from "./echo.ts";
import { kafka } from "./kafka.ts";
import { type Pages } from "./page.ts";
import { raft } from "./raft.ts";
import { txn } from "./txn.ts";
import { uniqueIds } from "./unique_ids.ts";

/** The pages of each lesson, by the lesson's ID. */
export const pages: Readonly<Record<string, Pages>> = {
  echo,
  unique_ids: uniqueIds,
  broadcast,
  counter,
  kafka,
  txn,
  raft,
};
