/**
 * Whether registers are linearizable, as Maelstrom's workload lin-kv asks.
 *
 * @module
 */
import { canonicalJson, parseJson, stringifyJson } from "../util/json.ts";
import { type History } from "../history.ts";
import { type CheckResult, combine, stricter } from "../result.ts";
import { partsOf, valueOf } from "./calls.ts";
import {
  anomalyOf,
  type LinearizabilityOptions,
  resultOf,
  storiesOf,
} from "./check.ts";
import { withFailedWriters } from "./failed_writers.ts";
import { DEFAULT_LIMITS } from "./search/linearize.ts";
import {
  casRegister,
  NOTHING,
  type RegisterOperation,
} from "./models/register.ts";
import { decide, type Finding, type Part, type Placeable } from "./parts.ts";
import {
  type Decided,
  decideFromAnyStart,
  type Inferred,
  notesOfStarts,
} from "./starts.ts";
import { type Limits } from "./search/search.ts";
import { tellForgotten } from "./explain.ts";

type Call = Placeable<RegisterOperation>;

/** How registers are checked. */
export interface RegisterOptions extends LinearizabilityOptions {
  /**
   * With what each register begins.
   *
   * @default null, nothing
   */
  readonly initial?: unknown;
  /**
   * Whether each register may instead start with the value that is read first,
   * as with `--initial any`. A note then says so.
   *
   * @default false
   */
  readonly assumesInitial?: boolean;
}

/**
 * Each key is a linearizable register. The values of operations are
 * `[key, value]`, of `cas` `[key, [from, to]]`.
 *
 * A read of `null`, and one that fails because there is no such key (error 20),
 * saw that nothing was written yet: a store that forgets gives itself away so. A
 * compare-and-set that is refused because of the value (error 22), or because
 * there is no such key, saw that too. To Knossos, and so to Maelstrom, they tell
 * nothing. A compare-and-set that fails for another reason, or for none that is
 * told, tells nothing here either: it may do so spuriously, as the one in
 * hardware.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { checkLinearizableRegisters } from "./registers.ts";
 *
 * const op = (index: number, type: "invoke" | "ok", f: string, value: unknown) =>
 *   ({ index, time: index, type, process: 0, f, value });
 * const { valid } = checkLinearizableRegisters([
 *   op(0, "invoke", "write", ["x", 1]),
 *   op(1, "ok", "write", ["x", 1]),
 *   op(2, "invoke", "read", ["x", null]),
 *   op(3, "ok", "read", ["x", 2]),
 * ]);
 * assert.equal(valid, false);
 * ```
 */
export function checkLinearizableRegisters(
  history: History,
  {
    isKeyed = true,
    limits = DEFAULT_LIMITS,
    initial = null,
    assumesInitial = false,
  }: RegisterOptions = {},
): CheckResult {
  const model = { ...casRegister, init: canonicalJson(initial) };
  if (assumesInitial) {
    return inferRegisters(history, isKeyed, model, limits).result;
  }
  const parts = partsOf(history, model, isKeyed);
  const findings = decide(model, parts, limits);
  return report(history, model, { parts, findings }, isKeyed, limits);
}

/** Checks registers that may each start with the value that is found first. */
export function inferRegisters(
  history: History,
  isKeyed: boolean,
  model: typeof casRegister = casRegister,
  limits: Limits = DEFAULT_LIMITS,
): Inferred {
  const decided = decideFromAnyStart(
    history,
    model,
    { found: model.onlyIn, left: model.result },
    partsOf(history, model, isKeyed),
    isKeyed,
    limits,
  );
  return {
    result: report(history, model, decided, isKeyed, limits),
    candidates: decided.candidates.map((state) => parseJson(state)),
  };
}

/** Explains the findings, and separates those that Knossos would not have. */
function report(
  history: History,
  model: typeof casRegister,
  { parts, findings: strict }: Omit<Decided<RegisterOperation>, "candidates">,
  isKeyed: boolean,
  limits: Limits,
): CheckResult {
  const isSuspect = (_: unknown, i: number) => strict[i].linearizable !== true;
  const suspects = parts.filter(isSuspect);
  const explained = (findings: readonly Finding[]) =>
    withFailedWriters(history, model, isKeyed, suspects, findings);
  const found = explained(strict.filter(isSuspect));
  const seenByKnossos = suspects.map((part) => ({
    ...part,
    calls: part.calls.filter(({ operation }) => !isLostOnKnossos(operation)),
  }));
  // Where all of it is seen, that was decided just now.
  const isSeen = suspects.every(({ calls }, i) =>
    calls.length === seenByKnossos[i].calls.length
  );
  const basic = isSeen
    ? found
    : explained(decide(model, seenByKnossos, limits));
  const forgotten = suspects.map((part, i) =>
    findForgotten({ init: model.init, ...part }, basic[i].order)
  );
  const refused = found.map((it, i) => {
    const { linearizable } = basic[i];
    const isTold = forgotten[i] !== undefined || linearizable === false ||
      linearizable === it.linearizable;
    return isTold ? undefined : it;
  });
  const told = suspects.map(({ key }, i) => {
    const first = [basic[i], forgotten[i], refused[i]].find((it) =>
      it !== undefined && it.linearizable !== true
    );
    return { key, found: first ?? basic[i] };
  });
  // Maelstrom does not count keys whose operations were all refused.
  const keyCount =
    parts.filter(({ calls }) =>
      !calls.every(({ operation }) => isRefusal(operation))
    ).length;
  const result = resultOf(basic, told, isKeyed ? keyCount : undefined);
  const wrong = [basic, forgotten, refused].flatMap((findings) =>
    suspects.filter((_, i) => findings[i]?.linearizable === false)
  );
  const failures = [...new Set(wrong)].flatMap(({ key }) =>
    key === undefined ? [] : [parseJson(key)]
  );
  const ours = stricter(
    {
      ...result,
      ...(isKeyed && { details: { ...result.details, failures } }),
    },
    anomalyOf("forgotten", forgotten, false),
    "reads that found nothing",
    storiesOf("forgotten", forgotten, false),
  );
  const open = anomalyOf("undecided", refused, "unknown");
  const notes = notesOfStarts(parts);
  return combine(
    ...(notes.length === 0 ? [] : [{ valid: true, notes }]),
    stricter(
      ours,
      anomalyOf("refused", refused, false),
      "refused compare-and-sets",
      storiesOf("refused", refused, false),
    ),
    ...(open.count === 0 ? [] : [{
      valid: "unknown" as const,
      asMaelstrom: { valid: true, ignores: ["refused compare-and-sets"] },
      anomalies: [open],
      explanation: open.explanation,
      stories: storiesOf("undecided", refused, "unknown"),
    }]),
  );
}

function isRefusal({ f }: RegisterOperation): boolean {
  return f === "refused" || f === "missing";
}

function isLostOnKnossos(operation: RegisterOperation): boolean {
  return isRefusal(operation) ||
    operation.f === "read" && operation.value === NOTHING;
}

/**
 * A read that found nothing though it began after there was something.
 *
 * @param order of those that did not find nothing
 */
function findForgotten(
  part: Part<RegisterOperation, string>,
  order: Finding["order"],
): Finding | undefined {
  const { key, init, calls } = part;
  const left = ({ operation }: Call): string => {
    if (operation.f === "cas") return operation.to;
    return "value" in operation ? operation.value : NOTHING;
  };
  const nothing = calls.filter(({ operation }) =>
    operation.f === "read" && operation.value === NOTHING
  );
  const others = calls.filter(({ operation }) => !isLostOnKnossos(operation));
  // Where nothing may be written, nothing may be read again.
  if (others.some((call) => left(call) === NOTHING)) return undefined;
  const since = init === NOTHING
    ? firstToEnd(others, key !== undefined)
    : { index: -1, words: `It held ${init}`, by: undefined };
  if (since === undefined) return undefined;
  const found = nothing.find(({ invoke }) => invoke.index > since.index);
  if (found === undefined) return undefined;
  const { invoke, complete } = found;
  const explanation =
    `linearizability: ${key === undefined ? "the value" : `key ${key}`} is ` +
    `forgotten. ${since.words} before op ${invoke.index} ` +
    `(process ${invoke.process}) began, a read that ended at op ` +
    `${complete?.index} and found nothing`;
  const tell = () => tellForgotten(part, since.by, found);
  return { linearizable: false, order, stuck: [invoke], explanation, tell };
}

/** From when on there was something, and in words why. */
function firstToEnd(
  calls: readonly Call[],
  isKeyed: boolean,
): {
  readonly index: number;
  readonly words: string;
  readonly by: Call;
} | undefined {
  const ended = calls.flatMap((call) => {
    const { complete } = call;
    return complete === undefined ? [] : [{ ...call, complete }];
  });
  if (ended.length === 0) return undefined;
  const by = ended.reduce((a, b) =>
    a.complete.index < b.complete.index ? a : b
  );
  const { invoke, complete } = by;
  const { index, process, f } = complete;
  const value = stringifyJson(valueOf(complete, invoke, isKeyed));
  const words = `Op ${index} (process ${process}, ${f} ${value}) had ended`;
  return { index, words, by };
}
