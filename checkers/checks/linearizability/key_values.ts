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

type KeyValuePart = Part<KeyValueOperation, string>;

/** Checks one history under several initial values, and shares work between them. */
export function keyValueStarts(history: History): {
  from(initial: unknown, isProbe?: boolean): CheckResult;
  fromObserved(): Inferred;
} {
  let parts: readonly KeyValuePart[] | undefined;
  const decided = new Map<string, readonly PartDecision[]>();
  const decideFrom = (model: typeof keyValue) => {
    const all = parts ??= partsOf(history, keyValue, looksKeyed(history));
    const search = () => decide(model, all, DEFAULT_LIMITS);
    return [all, decided.getOrInsertComputed(model.init, search)] as const;
  };
  return {
    from(initial, isProbe) {
      const model = { ...keyValue, init: textOf(initial) };
      return report(history, model, ...decideFrom(model), isProbe);
    },
    fromObserved: () => infer(history, ...decideFrom(keyValue)),
  };
}

/**
 * Checks a history whose initial values are unknown. The first value read from
 * a key may be taken as its initial value.
 *
 * @param fromEmpty the decisions for keys that start as `""`
 */
function infer(
  history: History,
  original: readonly KeyValuePart[],
  fromEmpty: readonly PartDecision[],
): Inferred {
  const traces: Traces<KeyValueOperation> = {
    found: ({ f, value }) => f === "get" ? value : undefined,
    left: keyValue.result,
  };
  const { parts, decisions, candidates } = decideFromAnyStart(
    history,
    keyValue,
    traces,
    original,
    looksKeyed(history),
    DEFAULT_LIMITS,
    fromEmpty,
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
  parts: readonly KeyValuePart[],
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
