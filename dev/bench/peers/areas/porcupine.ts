/**
 * Compares the `check` command with Porcupine on ordinary register histories.
 *
 * @module
 */
import { type Row } from "../../row.ts";
import { baseline, buildPorcupine, check } from "../commands.ts";
import { CLIENTS, FEW_VALUES, registerHistory } from "../inputs/histories.ts";
import { type Cost, measure, measureInTurns } from "../measure.ts";
import { type Comparison, GROWTH, growth, ratio } from "../ratios.ts";
import { inWorkspace, type Workspace } from "../workspace.ts";

const area = "porcupine";
const other = "Porcupine";
const SMALL = 100_000;
const LARGE = SMALL * GROWTH;
const FEW_KEYS = 10;
const MANY_KEYS = 1000;
const ROUNDS = 3;

/** The targets, as multiples of Porcupine's cost. */
const LIMITS = { smallTime: 0.7, largeTime: 0.5, largeMemory: 1 } as const;

const history = (operations: number, keys: number) =>
  registerHistory(keys, { operations, clients: CLIENTS, values: FEW_VALUES });

const describe = (operations: number, keys: number) =>
  `${operations.toLocaleString("en")} register operations on ` +
  `${keys.toLocaleString("en")} keys`;

/** Compares the CPU time on a small history with many keys. */
export function* manyKeysRows(
  area: string,
  workspace: Workspace,
): Generator<Row> {
  const porcupine = buildPorcupine(workspace.folder);
  if (porcupine === undefined) return;
  const comparison = compareSmall(MANY_KEYS, porcupine, workspace);
  yield ratio("seconds", { ...comparison, area }, LIMITS.smallTime);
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
