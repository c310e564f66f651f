/**
 * Compares the `check` command with Porcupine on a custom model of a store that
 * works like etcd. Our time includes the explanation of a violation, whereas
 * Porcupine only prints a verdict.
 *
 * @module
 */
import { type Row } from "../../row.ts";
import { revisionHistory, withStaleRange } from "../inputs/revisions.ts";
import { type Case, compareCases } from "../porcupine_cases.ts";
import { inWorkspace } from "../workspace.ts";

/** The fraction of writes that makes 5% of all operations indeterminate. */
const INDETERMINATE = 0.085;

const history = (indeterminate: number, seed: string) =>
  revisionHistory({ operations: 1144, clients: 8, indeterminate, seed });

const cases: readonly Case[] = [
  ...["a", "b", "c"].map((seed): Case => ({
    work: `1,144 operations, 5% indeterminate, seed ${seed}`,
    input: history(INDETERMINATE, seed),
    verdict: "valid",
    limit: 1,
  })),
  {
    work: "1,144 operations, 1% indeterminate, a late stale read",
    input: withStaleRange(history(INDETERMINATE / 5, "a"), 1000),
    verdict: "invalid",
    limit: 1,
  },
  // Porcupine's search is short in the remaining cases, so our startup time and
  // the explanation decide the ratio.
  {
    work: "1,144 operations, 5% indeterminate, an early stale read",
    input: withStaleRange(history(INDETERMINATE, "a"), 150),
    verdict: "invalid",
  },
  {
    work: "1,144 operations, none indeterminate",
    input: history(0, "a"),
    verdict: "valid",
  },
  {
    work: "1,144 operations, none indeterminate, a late stale read",
    input: withStaleRange(history(0, "a"), 1000),
    verdict: "invalid",
  },
];

export const rows = (): Iterable<Row> =>
  inWorkspace((workspace) =>
    compareCases(workspace, "porcupine_custom", cases, "revisions")
  );
