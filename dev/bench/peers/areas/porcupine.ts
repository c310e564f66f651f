/**
 * Compares the `check` command with Porcupine on ordinary register histories.
 *
 * @module
 */
import { type Row } from "../../row.ts";
import {
  baseline,
  buildPorcupine,
  check,
  checkWithReport,
} from "../commands.ts";
import { CLIENTS, FEW_VALUES, registerHistory } from "../inputs/histories.ts";
import { type Cost, measure, measureInTurns } from "../measure.ts";
import { type Comparison, GROWTH, growth, ratio } from "../ratios.ts";
import { inWorkspace, type Workspace } from "../workspace.ts";

const area = "porcupine";
const other = "Porcupine";
const SHORT = 10_000;
const SMALL = 100_000;
const LARGE = SMALL * GROWTH;
const FEW_KEYS = 10;
const MANY_KEYS = 1000;
const ROUNDS = 5;
/** The number of runs on the short history that are timed together. */
const SHORT_REPETITIONS = 5;

/** The targets, as multiples of Porcupine's cost. */
const LIMITS = {
  shortTime: 2,
  smallTime: 0.7,
  largeTime: 0.5,
  largeMemory: 1,
} as const;

const history = (operations: number, keys: number) =>
  registerHistory(keys, { operations, clients: CLIENTS, values: FEW_VALUES });

const describe = (operations: number, keys: number) =>
  `${operations.toLocaleString("en")} register operations on ` +
  `${keys.toLocaleString("en")} keys`;

/** Compares a history on which startup and compilation dominate our time. */
function* shortRows(porcupine: string, workspace: Workspace): Generator<Row> {
  const file = workspace.write(history(SHORT, FEW_KEYS));
  measure(checkWithReport(file)); // Build the report's bundle.
  const [ours, withReport, theirs] = measureInTurns(ROUNDS, [
    check(file),
    checkWithReport(file),
    { argv: [porcupine, file.path] },
  ], SHORT_REPETITIONS);
  const work = describe(SHORT, FEW_KEYS);
  const comparison = { area, work, ours, other, theirs };
  yield ratio("seconds", comparison, LIMITS.shortTime);
  yield ratio("megabytes", comparison);
  yield ratio("seconds", {
    ...comparison,
    work: `${work}, with a report`,
    ours: withReport,
  });
}

function compareSmall(
  keys: number,
  porcupine: string,
  workspace: Workspace,
): Comparison {
  const file = workspace.write(history(SMALL, keys));
  const [ours, theirs] = measureInTurns(ROUNDS, [
    check(file),
    { argv: [porcupine, file.path] },
  ]);
  return { area, work: describe(SMALL, keys), ours, other, theirs };
}

function* compare(workspace: Workspace): Generator<Row> {
  const porcupine = buildPorcupine(workspace.folder);
  if (porcupine === undefined) return;

  yield* shortRows(porcupine, workspace);
  const small = new Map<number, Cost>();
  for (const keys of [FEW_KEYS, MANY_KEYS]) {
    const comparison = compareSmall(keys, porcupine, workspace);
    small.set(keys, comparison.ours);
    yield ratio("seconds", comparison, LIMITS.smallTime);
    yield ratio("megabytes", comparison);
  }

  // Porcupine's memory grows with the square of the operations per key, and a
  // million operations on ten keys would need about 10 GB. Both large histories
  // are therefore compared with its cost on many keys, which is its better
  // case.
  const spread = workspace.write(history(LARGE, MANY_KEYS));
  const theirs = measure({ argv: [porcupine, spread.path] });
  yield ratio("seconds", {
    area,
    work: `the baseline on ${describe(LARGE, MANY_KEYS)}`,
    ours: measure(baseline(spread)),
    other,
    theirs,
  });
  for (const [keys, smallCost] of small) {
    const isSameFile = keys === MANY_KEYS;
    const file = isSameFile ? spread : workspace.write(history(LARGE, keys));
    const comparison = {
      area,
      work: describe(LARGE, keys),
      ours: measure(check(file)),
      other: isSameFile ? other : `${other} on 1,000 keys`,
      theirs,
    };
    yield ratio("seconds", comparison, LIMITS.largeTime);
    yield ratio("megabytes", comparison, LIMITS.largeMemory);
    const subject = `registers on ${keys.toLocaleString("en")} keys`;
    yield* growth(area, subject, smallCost, comparison.ours);
  }
}

export const rows = (): Iterable<Row> => inWorkspace(compare);
