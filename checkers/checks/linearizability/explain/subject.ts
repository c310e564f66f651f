/**
 * Defines `Subject`, an object (such as a register) whose linearizability
 * violation is being explained, and provides helpers that describe its
 * operations in words.
 *
 * @module
 */
import { stepOf } from "../../../findings/build.ts";
import { type Fact } from "../../../findings/facts.ts";
import { type Step } from "../../../findings/finding.ts";
import {
  describeAction,
  describeOperation,
  refusalReason,
} from "../../../findings/operation_words.ts";
import { say, type Sentence } from "../../../findings/sentence.ts";
import { capital } from "@glomers/common";
import { nameOf } from "../../../findings/words.ts";
import { type Op, who } from "../../../history/history.ts";
import { valueAtKey } from "../../../history/util/keyed.ts";
import { type HistoryModel } from "../model.ts";
import { type Placeable } from "../part.ts";

/** An object whose history is not linearizable. */
export interface Subject<State, Operation> {
  /** The model, with the object's initial state. */
  readonly model: HistoryModel<State, Operation>;
  /** The object's key, or undefined if the history has no keys. */
  readonly key: unknown;
  /**
   * The operations that the search tried to linearize, in order of invocation.
   */
  readonly calls: readonly Placeable<Operation>[];
}

/** The names of the operations that return a value stored in the object. */
const OBSERVERS: ReadonlySet<string> = new Set(
  ["read", "get", "dequeue", "pop"],
);

/**
 * Returns the value of an event. In a keyed history, returns only the value
 * part of the `[key, value]` pair.
 */
export function valueIn(event: Op, key: unknown): unknown {
  return key === undefined ? event.value : valueAtKey(event, key);
}

/**
 * Returns a phrase such as ` at x`, or an empty string if the history has no
 * keys.
 */
export function atKey(key: unknown): string {
  return key === undefined ? "" : ` at ${nameOf(key)}`;
}

/** Returns a clause such as `Client 2 read 7 at x`, with its outcome. */
export function clauseOf(
  call: Placeable<unknown>,
  key: unknown,
  isCapitalized = true,
): Sentence {
  const { invoke, complete } = call;
  const action = describeAction(call, { key, values: [] });
  const isRefusal = complete?.type === "fail" && invoke.f !== "read";
  const outcome = isRefusal ? ` and was refused${refusalReason(complete)}` : "";
  const client = isCapitalized ? capital(who(invoke)) : who(invoke);
  return say`${client} ${action}${atKey(key)}${outcome}`;
}

/** Returns a timeline step for each operation, in order of completion. */
export function timelineOf(
  calls: readonly Placeable<unknown>[],
  key: unknown,
): Step[] {
  const indexOf = ({ invoke, complete }: Placeable<unknown>): number =>
    (complete ?? invoke).index;
  return [...new Set(calls)].sort((a, b) => indexOf(a) - indexOf(b))
    .map((call) => {
      const step = stepOf(call, describeOperation(call, { key, values: [] }));
      const facts = [...step.facts ?? [], ...observations(call, key)];
      return { ...step, facts };
    });
}

function observations({ complete }: Placeable<unknown>, key: unknown): Fact[] {
  if (complete?.type !== "ok" || !OBSERVERS.has(complete.f)) return [];
  const value = valueIn(complete, key);
  if (value === undefined || typeof value === "object") return [];
  return [{ kind: "observed", operation: complete.index, value }];
}

/** Returns the indices of the operations' invocations. */
export function indicesOf(calls: readonly Placeable<unknown>[]): number[] {
  return calls.map(({ invoke }) => invoke.index);
}
