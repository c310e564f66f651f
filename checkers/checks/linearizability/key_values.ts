/**
 * Checks the linearizability of a key-value store that supports `get`, `put`
 * and `append` on strings.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { type History } from "../../history/history.ts";
import { type CheckResult } from "../../findings/result.ts";
import { looksKeyed, partsOf } from "./calls.ts";
import { resultOf } from "./check.ts";
import { withExplanations } from "./explain/describe.ts";
import { DEFAULT_LIMITS } from "./search/linearize.ts";
import {
  keyValue,
  type KeyValueOperation,
  textOf,
} from "./models/key_value.ts";
import { decide, type Part, type PartDecision } from "./parts.ts";
import {
  decideFromAnyStart,
  type Inferred,
  initialValueNotes,
  type Traces,
} from "./initial_values.ts";

/**
 * Checks a history in which every key has the initial value `initial`, which
 * defaults to `""`.
 */
export function checkKeyValues(
  history: History,
  initial?: unknown,
  isProbe = false,
): CheckResult {
  const model = { ...keyValue, init: textOf(initial) };
  const parts = partsOf(history, model, looksKeyed(history));
  return report(
    history,
    model,
    parts,
    decide(model, parts, DEFAULT_LIMITS),
    isProbe,
  );
}

/**
 * Checks a history whose initial values are unknown. The first value read from
 * a key may be taken as its initial value.
 */
export function inferKeyValues(history: History): Inferred {
  const isKeyed = looksKeyed(history);
  const traces: Traces<KeyValueOperation> = {
    found: ({ f, value }) => f === "get" ? value : undefined,
    left: keyValue.result,
  };
  const { parts, decisions, candidates } = decideFromAnyStart(
    history,
    keyValue,
    traces,
    partsOf(history, keyValue, isKeyed),
    isKeyed,
    DEFAULT_LIMITS,
  );
  return {
    result: report(history, keyValue, parts, decisions),
    // The model does not distinguish 7 from "7", so suggest the number, which
    // the user can type without quotes.
    candidates: candidates.map((text) =>
      Number.isSafeInteger(Number(text)) && textOf(Number(text)) === text
        ? Number(text)
        : text
    ),
  };
}

function report(
  history: History,
  model: typeof keyValue,
  parts: readonly Part<KeyValueOperation, string>[],
  decisions: readonly PartDecision[],
  isProbe = false,
): CheckResult {
  const isKeyed = looksKeyed(history);
  const explained = withExplanations(
    { history, model, isKeyed, isProbe },
    parts,
    decisions,
  );
  const byKey = parts.map(({ key }, i) => ({ key, decision: explained[i] }));
  const notes = initialValueNotes(parts, stringifyJson);
  return {
    ...resultOf(explained, byKey, isKeyed ? parts.length : undefined),
    ...(notes.length > 0 && { notes }),
  };
}
