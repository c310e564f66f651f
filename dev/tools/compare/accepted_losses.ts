/**
 * The right verdicts of earlier releases that were given up deliberately. An
 * entry can excuse an Unknown or a refusal, but never a wrong verdict.
 *
 * @module
 */
import { type AcceptedLoss } from "./differences.ts";

export const ACCEPTED_LOSSES: readonly AcceptedLoss[] = [
  {
    reason:
      "An unknown column of 0 and 1 looks like a count of changed rows, " +
      "and the log would be invalid if it were one. Only its author can say, " +
      "so a question guards the Valid that f77e98e1 gave by ignoring it.",
    applies: ({ truth }, { verdict, output }) =>
      truth === "valid" && verdict === "unknown" &&
      output.includes("--map rows=pages_dirtied"),
  },
  {
    reason:
      "No read of the log succeeded. 8c730837 passed such a log, and so " +
      "also a test whose reads all failed by mistake.",
    applies: ({ truth }, { verdict, output }) =>
      truth === "valid" && verdict === "unknown" &&
      output.includes("No read succeeded"),
  },
];
