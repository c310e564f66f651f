/**
 * Adds the check of the previous values that writes report to the check of
 * transactions. They count as reads at the same levels as the existence of a
 * row does in `txn/rows/check_rows.ts`.
 *
 * @module
 */
import { implies } from "../../checks/dependencies/consistency_models.ts";
import { type History } from "../../history/history.ts";
import {
  checkRwRegisterFromInitial,
  type InitialOptions,
  initialValueTest,
} from "../models/transaction_initial_values.ts";
import { type CheckResult, combine } from "../../findings/result.ts";
import { hasNoDependencies } from "../../checks/txn/each_model.ts";
import { type Analysis } from "../../checks/txn/levels/analysis.ts";
import { type LevelOptions } from "../../checks/txn/levels/check_levels.ts";
import { checkRwRegister } from "../../checks/txn/register/rw_register.ts";
import { undecidedResult } from "../../checks/txn/result.ts";
import { asReads } from "./as_reads.ts";
import { type Observation, OBSERVATIONS } from "../../history/observation.ts";
import {
  limitResult,
  unexplainedResult,
} from "../../checks/txn/rows/results.ts";
import { say } from "../../findings/sentence.ts";

type Options = LevelOptions & InitialOptions & {
  /** Whether strict mode set `initial`, which then says nothing about rows. */
  readonly isInitialImplied?: boolean;
};

/** A level, with the observations that must satisfy it as reads. */
type Pass = readonly [
  level: string,
  includes: (observation: Observation) => boolean,
];

const WEAK_NOTE = "This level allows a write to miss other writes, so what " +
  "writes observed is checked only in part. For example, two INSERTs of one " +
  "key may both succeed. To check it all, use serializable.";

const all = (): boolean => true;

function passesOf(model: string): readonly Pass[] {
  if (implies(model, "serializable")) return [[model, all]];
  if (
    implies(model, "snapshot-isolation") || implies(model, "repeatable-read")
  ) {
    // A refused write conflicts with nothing, so it can see past its snapshot.
    return [[model, ({ isRefused }) => !isRefused], ["read-committed", all]];
  }
  if (implies(model, "read-committed")) return [["read-committed", all]];
  return implies(model, "read-uncommitted") ? [["read-uncommitted", all]] : [];
}

/** Checks the reads and writes first, because their findings are more specific. */
export function checkObservingTransactions(
  history: History,
  requested: Options,
): CheckResult {
  const { initial, isInitialImplied, hasRealTime } = requested;
  const hasNoRows = initial === null && !isInitialImplied;
  const options = { ...requested, rows: { hasNoRows, hasRealTime } };
  if (!history.some((op) => OBSERVATIONS in op)) {
    return checkRwRegisterFromInitial(history, options);
  }
  const analyses = new Map<string, Analysis>();
  let result = checkRwRegisterFromInitial(history, {
    ...options,
    observe: (model, analysis) => analyses.set(model, analysis),
  });
  for (const [model, analysis] of analyses) {
    const refined = analysis.result.valid === false
      ? analysis
      : refine(history, model, analysis, options);
    options.observe?.(model, refined);
    if (result.valid === false || refined.result === analysis.result) continue;
    result = refined.result.valid === false
      ? refined.result
      : combine(result, refined.result);
  }
  const isWeak = analyses.keys().every((model) => {
    const [[level = "read-committed"] = []] = passesOf(model);
    return level === "read-committed" || level === "read-uncommitted";
  });
  return isWeak && result.valid === true
    ? { ...result, notes: [...result.notes ?? [], WEAK_NOTE] }
    : result;
}

/** Returns the analysis of a model once the observations are considered. */
function refine(
  history: History,
  model: string,
  analysis: Analysis,
  options: Options,
): Analysis {
  /** The model that holds even if every observation is a read. */
  let proven: string | undefined;
  for (const [level, includes] of passesOf(model)) {
    const rewritten = asReads(history, includes);
    if (rewritten === undefined) {
      if (includes === all) return analysis;
      continue;
    }
    const result = checkRwRegister(
      rewritten,
      {
        consistencyModels: [level],
        rows: options.rows,
        observe(_, found) {
          if (includes === all) proven = found.proven;
        },
      },
      initialValueTest(options),
    );
    if (result.valid === true || hasNoDependencies(result)) continue;
    return {
      counts: analysis.counts,
      result: result.valid === false
        ? impossibleResult(history, model, result)
        : undecided(model, result),
    };
  }
  const isStronger = proven !== undefined &&
    implies(proven, model);
  return {
    ...analysis,
    proven: analysis.proven && (isStronger ? proven : model),
  };
}

/** Restates why the rewritten history has no verdict. */
function undecided(model: string, { findings = [] }: CheckResult): CheckResult {
  return findings.some(({ type }) => type === "uncheckable")
    ? undecidedResult(
      model,
      "a write replaced a value that was written more than once",
    )
    : limitResult(model);
}

/** Restates a violation in the rewritten history in terms of the original one. */
function impossibleResult(
  history: History,
  model: string,
  { findings = [] }: CheckResult,
): CheckResult {
  const [{ type, operations, steps }] = findings;
  return unexplainedResult(history, model, {
    operations: [
      ...operations,
      ...steps.flatMap(({ operation }) => operation ?? []),
    ],
    remarks: type === "garbage-read"
      ? [
        say`No transaction wrote the value that was found. If it is an initial value, state it with --initial.`,
      ]
      : [],
  });
}
