/**
 * Compares the `check` command with Porcupine on histories that are hard for a
 * search: registers with many indeterminate operations, and a stack with many
 * clients.
 *
 * @module
 */
import { type Row } from "../../row.ts";
import {
  collectionHistory,
  FEW_VALUES,
  registerHistory,
  withStaleRead,
} from "../inputs/histories.ts";
import { type Case, compareCases } from "../porcupine_cases.ts";
import { inWorkspace } from "../workspace.ts";

const cases: readonly Case[] = [
  {
    work: "1,000 operations, 10 clients, 5% indeterminate, a stale read",
    input: withStaleRead(
      registerHistory(1, {
        operations: 1000,
        clients: 10,
        indeterminate: 0.05,
      }),
    ),
    verdict: "invalid",
    limit: 1,
  },
  {
    work: "2,000 operations, 20 clients, 20% indeterminate",
    input: registerHistory(1, {
      operations: 2000,
      clients: 20,
      indeterminate: 0.2,
    }),
    verdict: "valid",
    limit: 1,
  },
  {
    work: "10,000 operations, 20 clients, 5% indeterminate, 5 values",
    input: registerHistory(1, {
      operations: 10_000,
      clients: 20,
      indeterminate: 0.05,
      values: FEW_VALUES,
    }),
    verdict: "valid",
    limit: 1,
  },
  {
    // Porcupine hardly backtracks here, so startup time decides the ratio.
    work: "10,000 operations, 10 clients, 5% indeterminate",
    input: registerHistory(1, {
      operations: 10_000,
      clients: 10,
      indeterminate: 0.05,
    }),
    verdict: "valid",
  },
  {
    work: "a stack, 1,000 operations, 12 clients",
    input: collectionHistory("stack", { operations: 1000, clients: 12 }),
    verdict: "valid",
    limit: 1,
  },
];

export const rows = (): Iterable<Row> =>
  inWorkspace((workspace) => compareCases(workspace, "porcupine_hard", cases));
