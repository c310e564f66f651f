/**
 * The corpus cases whose histories come from the generators in
 * `dev/test_support/`.
 *
 * @module
 */
import {
  cleanRecords,
  EVENT_FORMATS,
  generate,
  type Generated,
  jsonLines,
  type Operation,
  RECORD_FORMATS,
  SESSION_FORMATS,
  toKv,
  WORKLOADS,
} from "@glomers/test-support/histories";
import { type Isolation, runDatabase } from "@glomers/checkers/oracles";
import { caseName } from "./case_name.ts";
import { type HistoryCase, historyCase } from "./history_case.ts";

const CONCURRENT_OPERATIONS = 8;
/** The number of seeds that are searched for a model's kinds of violation. */
const VIOLATION_SEEDS = 20;
const DATABASE_TRANSACTIONS = 40;

/** Generates a history. Odd seeds use several keys, if the model has keys. */
function generated(
  model: string,
  seed: number,
  hasViolation: boolean,
): Generated {
  const hasKeys = seed % 2 === 1;
  const length = CONCURRENT_OPERATIONS;
  return generate({ model, seed, length, hasKeys, hasViolation });
}

/** Returns a valid history, an unknown one, and one for each violation. */
function historiesOf(model: string): Map<string, readonly Operation[]> {
  const valid = generated(model, 1, false).operations;
  const failed = valid.map((operation): Operation => ({
    ...operation,
    outcome: "fail",
    result: undefined,
    tookEffect: false,
  }));
  const histories = new Map([["valid", valid], ["all failed", failed]]);
  for (let seed = 0; seed < VIOLATION_SEEDS; seed++) {
    const { violation, operations } = generated(model, seed, true);
    if (violation !== undefined) histories.getOrInsert(violation, operations);
  }
  return histories;
}

export const modelCases: readonly HistoryCase[] = Object.keys(WORKLOADS)
  .flatMap((model) =>
    [...historiesOf(model)].map(([name, operations]) =>
      historyCase(
        caseName("models", `${model} ${name}`),
        model,
        () => jsonLines(cleanRecords(model, operations)),
      )
    )
  );

/** Returns a valid, an unknown and an invalid history in one format. */
function casesOfFormat(
  format: string,
  model: string,
  write: (operations: readonly Operation[]) => string | Uint8Array,
): HistoryCase[] {
  const [valid, unknown, invalid] = historiesOf(model);
  // dbcop's files omit failed transactions, so the unknown one would be empty.
  const histories = format.startsWith("dbcop")
    ? [valid, invalid]
    : [valid, unknown, invalid];
  return histories.map(([name, operations]) =>
    historyCase(
      caseName("formats", `${format} ${name}`),
      model,
      () => write(operations),
    )
  );
}

export const formatCases: readonly HistoryCase[] = [
  ...Object.entries({ ...RECORD_FORMATS, ...EVENT_FORMATS }).flatMap((
    [format, write],
  ) =>
    casesOfFormat(
      format,
      "cas-register",
      (operations) => write(cleanRecords("cas-register", operations)),
    )
  ),
  ...Object.entries(SESSION_FORMATS).flatMap(([format, write]) =>
    casesOfFormat(format, "rw-register", write)
  ),
  ...casesOfFormat("kv", "kv", (operations) => {
    const keyed = operations.map((operation) => ({
      ...operation,
      key: operation.key ?? "x",
    }));
    return toKv(cleanRecords("kv", keyed, { keys: "field" }));
  }),
];

/** Pairs of a database's isolation level and a model that is stricter. */
const MISMATCHES: readonly (readonly [Isolation, string])[] = [
  ["serializable", "strict-serializable"],
  ["serializable", "strong-session-serializable"],
  ["snapshot-isolation", "serializable"],
  ["read-committed", "snapshot-isolation"],
  ["none", "causal-cerone"],
  ["none", "read-atomic"],
  ["none", "read-committed"],
  ["none", "monotonic-atomic-view"],
];

export const transactionCases: readonly HistoryCase[] = (
  [["list-append", "append"], ["rw-register", "w"]] as const
).flatMap(([model, write]) =>
  MISMATCHES.map(([isolation, consistency]) =>
    historyCase(
      caseName("databases", `${model} ${isolation} as ${consistency}`),
      `${model} --consistency-models ${consistency}`,
      () =>
        jsonLines(runDatabase({
          isolation,
          write,
          seed: "corpus",
          count: DATABASE_TRANSACTIONS,
          keyCount: 3,
        })),
    )
  )
);
