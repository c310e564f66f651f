/**
 * Compares the `check` command with the baseline on one operation and on
 * transactions. Also measures the extra cost of EDN and of the report.
 *
 * @module
 */
import { type Row } from "../../row.ts";
import { baseline, check, checkWithReport } from "../commands.ts";
import {
  CLIENTS,
  FEW_VALUES,
  registerHistory,
  transactionHistory,
} from "../inputs/histories.ts";
import { measure, measureInTurns, measureRepeated } from "../measure.ts";
import { ratio } from "../ratios.ts";
import { inWorkspace, ONE_OPERATION, type Workspace } from "../workspace.ts";

const area = "check";
const OPERATIONS = 100_000;
const ROUNDS = 5;
/** The number of times that the history of one operation is checked. */
const REPETITIONS = 20;

/** The targets, as multiples of the other command's CPU time. */
const LIMITS = {
  oneOperation: 4,
  transactions: 3,
  edn: 1.2,
  report: 1.3,
} as const;

function startup(workspace: Workspace): Row {
  const file = workspace.write(ONE_OPERATION);
  measure(baseline(file)); // Let Deno cache the compiled script.
  return ratio("seconds", {
    area,
    work: "one operation",
    ours: measureRepeated(REPETITIONS, check(file)),
    other: "the baseline",
    theirs: measureRepeated(REPETITIONS, baseline(file)),
  }, LIMITS.oneOperation);
}

function* transactions(workspace: Workspace): Generator<Row> {
  for (const model of ["list-append", "rw-register"] as const) {
    const input = transactionHistory(model, OPERATIONS);
    const file = workspace.write(input);
    const [jsonl, edn, bare] = measureInTurns(ROUNDS, [
      check(file),
      check(workspace.write(input, "edn")),
      baseline(file),
    ]);
    const work = `${OPERATIONS.toLocaleString("en")} ${model} transactions`;
    const comparison = {
      area,
      work,
      ours: jsonl,
      other: "the baseline",
      theirs: bare,
    };
    yield ratio("seconds", comparison, LIMITS.transactions);
    yield ratio("megabytes", comparison);
    yield ratio("seconds", {
      area,
      work: `${work} as EDN`,
      ours: edn,
      other: "JSONL",
      theirs: jsonl,
      isOtherOurs: true,
    }, LIMITS.edn);
  }
}

/** Measures how much the default of offering a report adds to `check`. */
function reportRow(workspace: Workspace): Row {
  const shape = {
    operations: OPERATIONS,
    clients: CLIENTS,
    values: FEW_VALUES,
  };
  const file = workspace.write(registerHistory(10, shape));
  // Fill Deno's caches with the packages that only the report needs.
  measure(checkWithReport(workspace.write(ONE_OPERATION)));
  const [ours, theirs] = measureInTurns(ROUNDS, [
    checkWithReport(file),
    check(file),
  ]);
  const work = `${OPERATIONS.toLocaleString("en")} register operations ` +
    "by default";
  return ratio(
    "seconds",
    { area, work, ours, other: "without a report", theirs, isOtherOurs: true },
    LIMITS.report,
  );
}

export const rows = (): Iterable<Row> =>
  inWorkspace(function* (workspace) {
    yield startup(workspace);
    yield* transactions(workspace);
    yield reportRow(workspace);
  });
