/**
 * Reads stored runs from any release, and upgrades them to the current format.
 *
 * | format | release | differences |
 * | --- | --- | --- |
 * | 1 | first | workload flags are mixed with the run's options; results have no notes |
 * | 2 | second | workload flags are under `own`; files do not state their format |
 * | 3 | current | `test.json` and `results.json` have a `format` field |
 *
 * One format number covers all files of a run, including its journal and
 * history. A run of any format may lack the files of revealed logs, of
 * variables and of the explanation, and releases that do not know these files
 * ignore them.
 *
 * @module
 */
import { type History, NEMESIS } from "@glomers/checkers/history";
import {
  fromStoredNames,
  type RunOptions,
  withAbsentOptions,
} from "@glomers/cluster/options";

/** The format that this version writes. */
export const FORMAT = 3;

/** The name of the file that records the logs that nodes revealed. */
export const REVEALED_LOGS = "revealed-logs.jsonl";

/** The name of the file that records the changes of the nodes' variables. */
export const VARIABLES = "variables.jsonl";

/** The name of the file that explains a shrunk failure. */
export const EXPLANATION = "explanation.json";

/** The parsed contents of a stored JSON file. */
export type Stored = Readonly<Record<string, unknown>>;

/** Removes the `format` field. @throws {RangeError} if the format is too new */
function withoutFormat({ format = 2, ...stored }: Stored): Stored {
  // In the second release, `check` stored the name of the history's file format
  // in this field.
  if (typeof format === "string") return stored;
  if (typeof format === "number" && format <= FORMAT) return stored;
  throw new RangeError(
    `it has format ${format}, but this version reads only formats 1 to ${FORMAT}; ` +
      "upgrade glomers to read it",
  );
}

/**
 * Returns the options of a run from its `test.json`.
 *
 * @throws {RangeError} if the format is too new
 */
export function storedOptions(stored: Stored): RunOptions {
  const options = withHost(withoutFormat(stored));
  const run = fromStoredNames(
    "own" in options ? options : upgradeFormat1(options),
  ) as unknown as RunOptions;
  // The options of a checked history have no nemeses.
  return "nemesis" in options ? withAbsentOptions(run) : run;
}

/** Names the tracer as the host of an executable, unless the run names another. */
const withHost = (options: Stored): Stored =>
  options.isExecutable ? { host: "tracer", ...options } : options;

/** Upgrades format 1, in which every run had the flags of all workloads. */
function upgradeFormat1({
  topology,
  consistencyModels,
  checkConvergence,
  maxTxnLength,
  maxWritesPerKey,
  ...options
}: Stored): Stored {
  const txnOptions = { consistencyModels, maxTxnLength, maxWritesPerKey };
  const own = {
    checkConvergence,
    ...options.workload === "broadcast" && { topology },
    ...`${options.workload}`.startsWith("txn-") && txnOptions,
  };
  return { ...options, own, downQueue: "unbounded" };
}

/**
 * Returns the results of a run or checked history from its `results.json`.
 *
 * @throws {RangeError} if the format is too new
 */
export function storedResults<R>(stored: Stored): R {
  const results = withoutFormat(stored);
  const { notes = [], failures = [], faultCounts = [], explanation = [] } =
    results;
  // Preserve the key order, so that checking a stored run again writes an
  // identical results.json.
  return { ...results, notes, failures, faultCounts, explanation } as R;
}

/**
 * Describes a truncated history, or returns undefined if it is complete. A
 * history can be truncated if the disk filled up while it was being written.
 * Formats 1 and 2 wrote the history after the results, so in those formats,
 * killing the workbench could also leave complete results with a truncated
 * history.
 */
export function describeTruncation(
  history: History,
  { operations }: { readonly operations?: number },
): string | undefined {
  const isInvocation = ({ type, process }: History[number]) =>
    type === "invoke" && process !== NEMESIS;
  const count = history.reduce((n, op) => n + Number(isInvocation(op)), 0);
  return operations === undefined || count >= operations
    ? undefined
    : `its history is truncated: it has ${count} of ${operations} operations`;
}
