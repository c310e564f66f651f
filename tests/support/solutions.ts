/**
 * The six solutions and their requests, for the properties that they all share.
 *
 * @module
 */
import { type Body, type Program } from "@glomers/maelstrom";
import broadcast from "../../broadcast.ts";
import counter from "../../counter.ts";
import echo from "../../echo.ts";
import kafka from "../../kafka.ts";
import txn from "../../txn.ts";
import uniqueIds from "../../unique_ids.ts";

export interface Solution {
  readonly program: Program;
  /** Returns an update. Different steps add different data. */
  readonly update: (step: number) => Body;
  /** Returns a request that reads the data of the given steps. */
  readonly read?: (steps: readonly number[]) => Body;
}

export const SOLUTIONS = {
  "echo": { program: echo, update: (echo) => ({ type: "echo", echo }) },
  "unique_ids": { program: uniqueIds, update: () => ({ type: "generate" }) },
  "broadcast": {
    program: broadcast,
    update: (message) => ({ type: "broadcast", message }),
    read: () => ({ type: "read" }),
  },
  "counter": {
    program: counter,
    update: (delta) => ({ type: "add", delta }),
    read: () => ({ type: "read" }),
  },
  "kafka": {
    program: kafka,
    update: (step) => ({ type: "send", key: `${step}`, msg: step }),
    read: (steps) => ({
      type: "poll",
      offsets: Object.fromEntries(steps.map((step) => [step, 0])),
    }),
  },
  "txn": {
    program: txn,
    update: (step) => ({ type: "txn", txn: [["w", step, step]] }),
    read: (steps) => ({
      type: "txn",
      txn: steps.map((step) => ["r", step, null]),
    }),
  },
} satisfies Record<string, Solution>;
