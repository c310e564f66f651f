/**
 * Compares the `check` command with Porcupine on histories that are hard for a
 * search: registers with many indeterminate operations, and a stack with many
 * clients.
 *
 * @module
 */
import { type Row } from "../../row.ts";
import { buildPorcupine, check, EXIT } from "../commands.ts";
import {
  collectionHistory,
  FEW_VALUES,
  type Input,
  registerHistory,
  withStaleRead,
} from "../inputs/histories.ts";
import { measure, measureWithLimit } from "../measure.ts";
import { ratio } from "../ratios.ts";
import { inWorkspace, type Workspace } from "../workspace.ts";

const area = "porcupine_hard";

/**
 * Porcupine's limit for each history, in seconds of CPU time. A limit on the
 * elapsed time would give it less CPU time on a busy machine.
 */
const TIMEOUT = 10;

interface Case {
  readonly work: string;
  readonly input: Input;
  readonly verdict: "valid" | "invalid";
  /** The target, as a multiple of Porcupine's CPU time. */
  readonly limit?: number;
}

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

function* compare(workspace: Workspace): Generator<Row> {
  const porcupine = buildPorcupine(workspace.folder);
  if (porcupine === undefined) return;
  for (const { work, input, verdict, limit } of cases) {
    const file = workspace.write(input);
    const ours = measure({
      ...check(file),
      codes: [EXIT[verdict], EXIT.unknown],
    });
    const argv = [porcupine, "-model", file.model, file.path];
    const theirs = measureWithLimit(TIMEOUT, { argv });
    if (!theirs.timedOut && theirs.stdout.trim() !== verdict) {
      throw new Error(`${work}: Porcupine's verdict is ${theirs.stdout}`);
    }
    const other = theirs.timedOut ? "Porcupine, which timed out" : "Porcupine";
    const comparison = { area, work, ours, other, theirs };
    const time = ratio("seconds", comparison, limit);
    yield ours.code === EXIT.unknown
      ? { ...time, target: "a definite verdict", pass: false }
      : time;
    yield ratio("megabytes", comparison);
  }
}

export const rows = (): Iterable<Row> => inWorkspace(compare);
