/**
 * Finds out where a flag such as `applied` is in use. A recorder that writes
 * every field of a struct writes `false` for the flags that it never set, so
 * one record cannot show whether `false` reports a failure. Another recorder
 * may omit every `false` instead.
 *
 * @module
 */
import { nameInPath } from "../../formats/field_names.ts";
import { unknownMeaning } from "../advice.ts";
import { lineOf, type RuleContext, type RuleOperation } from "../operation.ts";

/** The use of one flag in a history. */
export interface FlagUse {
  /**
   * The functions in which every operation without another outcome has `false`.
   */
  readonly alwaysFalse: ReadonlySet<string>;
  /** Whether that applies to a function that only reads. */
  readonly padsQueries: boolean;
  /** Whether that applies to every function, and there are several. */
  readonly padsAll: boolean;
  readonly isEverTrue: boolean;
}

/** Surveys each flag that is `false` in some operation. */
export function flagUses(
  operations: readonly RuleOperation[],
): ReadonlyMap<string, FlagUse> {
  const uses = new Map<string, FlagUse>();
  for (const { signals } of operations) {
    for (const { field, role, value } of signals) {
      if (role !== "success" || value || uses.has(field)) continue;
      uses.set(field, survey(operations, field));
    }
  }
  return uses;
}

function survey(operations: readonly RuleOperation[], field: string): FlagUse {
  const alwaysFalse = new Set<string>();
  const varying = new Set<string>();
  const queries = new Set<string>();
  let isEverTrue = false;
  for (const { f, schema, signals, recorded: { response } } of operations) {
    const type = response?.type;
    if (response === undefined || type === "fail" || type === "info") continue;
    const value = signals.find((signal) => signal.field === field)?.value;
    isEverTrue ||= value === true;
    (value === false ? alwaysFalse : varying).add(f);
    if (schema.kind === "query") queries.add(f);
  }
  for (const f of varying) alwaysFalse.delete(f);
  return {
    alwaysFalse,
    padsQueries: !alwaysFalse.isDisjointFrom(queries),
    padsAll: varying.size === 0 && alwaysFalse.size > 1,
    isEverTrue,
  };
}

/**
 * Gives the value `null` to a flag that an operation lacks, if other
 * operations of its function set the flag and it has no other outcome.
 *
 * @throws {HistoryError} unless a `--map` entry gives that `null` a meaning
 */
export function addOmittedFlags(
  { operations, mapping, isChecked }: RuleContext,
): void {
  if (!isChecked) return;
  const flagOf = new Map<string, string>();
  for (const { f, signals } of operations) {
    for (const { field, role, value } of signals) {
      if (role === "success" && value === true) flagOf.set(f, field);
    }
  }
  if (flagOf.size === 0) return;
  for (const operation of operations) {
    const { f, signals, recorded: { response, irregularEnd } } = operation;
    const field = flagOf.get(f);
    const hasOutcome = signals.length > 0 || irregularEnd !== undefined ||
      response === undefined || (response.type ?? "return") !== "return";
    if (field === undefined || hasOutcome) continue;
    if (mapping.meaningOf("null", f, field) === undefined) {
      throw unknownMeaning(
        `the ${f} has no field "${field}", which is true in another ${f}`,
        lineOf(operation),
        `${nameInPath(field)}.null`,
        ["ok", "fail", "info", "absent", "mismatch"],
      );
    }
    operation.signals = [{ field, role: "success", value: null }];
  }
}
