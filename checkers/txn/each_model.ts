/**
 * Several consistency models at once: all of them must hold.
 *
 * Each is judged by itself. They ask for different orders of time, and a cycle
 * that needs more of them than a model has would hide one that it rules out.
 *
 * @module
 */
import { isObject } from "../../lib/shapes.ts";
import { canonical, weakerThan } from "../dependencies/consistency_models.ts";
import { asMaelstrom, type CheckResult, combine, worst } from "../result.ts";
import { type History } from "../history.ts";
import { uncheckable, UncheckableError } from "../findings/anomalies.ts";
import { modelsOf, type TxnOptions } from "./result.ts";
import { type Transactions, transactions } from "./transactions.ts";

/**
 * Judges a history by each model that is asked for.
 *
 * @param write what a writing operation is called
 * @param judge judges the transactions by a single model
 */
export function judgeHistory(
  history: History,
  write: "append" | "w",
  options: TxnOptions,
  judge: (txns: Transactions, model: string) => CheckResult,
): CheckResult {
  try {
    const txns = transactions(history, write);
    return judgeEach(options, (model) => judge(txns, model));
  } catch (error) {
    if (error instanceof UncheckableError) return uncheckable(error);
    throw error;
  }
}

/**
 * The worst of the verdicts on all models asked for, with all that explains it.
 *
 * @param judge judges a single one
 */
function judgeEach(
  options: TxnOptions,
  judge: (model: string) => CheckResult,
): CheckResult {
  const all = withoutImplied(modelsOf(options)).map(judge);
  // An order of time that one model asks for may be all that depends.
  const related = all.filter((result) => !isUnrelated(result));
  const results = related.length > 0 ? related : all;
  if (results.length === 1) return results[0];
  const valid = worst(results.map((result) => result.valid));
  const telling = results.filter((result) => result.valid === valid);
  const maelstroms = asMaelstrom(results);
  const differs = results.some((result) => result.asMaelstrom !== undefined);
  return {
    ...combine(...telling.map(onlyNew)),
    ...(differs && { asMaelstrom: maelstroms }),
    details: telling.map((it) => it.details ?? {}).reduce(joined),
  };
}

/** Whether it is open only since no transaction depends on another. */
const isUnrelated = ({ anomalies = [] }: CheckResult) =>
  anomalies.length > 0 &&
  anomalies.every(({ type }) => type === "empty-transaction-graph");

/** Each once, and none that another one implies. */
function withoutImplied(models: readonly string[]): string[] {
  const names = new Map(models.map((model) => [canonical(model), model]));
  return [...names].filter(([name]) =>
    ![...names.keys()].some((other) =>
      other !== name && weakerThan([other]).has(name)
    )
  ).map(([, model]) => model);
}

/** A result without what those before it tell already. */
function onlyNew(
  result: CheckResult,
  place: number,
  results: readonly CheckResult[],
): CheckResult {
  const before = results.slice(0, place);
  const types = new Set(
    before.flatMap(({ anomalies = [] }) => anomalies.map(({ type }) => type)),
  );
  const told = new Set(before.flatMap((it) => it.explanation ?? []));
  const { anomalies = [], evidence = [], explanation = [], stories } = result;
  return {
    ...result,
    anomalies: anomalies.filter(({ type }) => !types.has(type)),
    evidence: evidence.filter((it) =>
      it.kind === "linearization" || !types.has(it.anomaly)
    ),
    explanation: explanation.filter((it) => !told.has(it)),
    ...(stories && { stories: stories.filter(({ type }) => !types.has(type)) }),
  };
}

type Details = NonNullable<CheckResult["details"]>;

/** Lists and records of both, each item once. */
function joined(a: Details, b: Details): Details {
  const all: Record<string, unknown> = { ...b, ...a };
  for (const [key, more] of Object.entries(b)) {
    const known = a[key];
    if (Array.isArray(known) && Array.isArray(more)) {
      all[key] = [...new Set([...known, ...more])];
    } else if (isObject(known) && isObject(more)) {
      all[key] = { ...more, ...known };
    }
  }
  return all;
}
