/**
 * The rule that keeps a log of statements from silently passing as a history of
 * separate transactions.
 *
 * @module
 */
import { fold, isDuration, nameInPath } from "../../formats/field_names.ts";
import { show } from "../../formats/format.ts";
import { canonicalJson } from "@glomers/common";
import { asFlags, UnmappedError } from "../mapping.ts";
import {
  type Context,
  lineOf,
  type Operation,
  type Rule,
} from "../operation.ts";
import { possibleCommits, stepsIn } from "./steps.ts";
import { resemblanceOf } from "./unused_fields.ts";

// cspell:ignore xact
const TRANSACTION_FIELD =
  /^((txn?|trx|xact|trans|transaction)(id|no|num|number)?|xid)$/;

export const ungrouped: Rule = {
  name: "ungrouped",
  apply(context) {
    const { operations, mapping, log } = context;
    const areSingle = hasOnlySingleSteps(context);
    if (areSingle) {
      log.observe(
        "Every transaction has one step, so isolation between steps is not tested." +
          (mapping.transactionField === undefined
            ? " If the records are statements, group them with --map transaction=FIELD."
            : ""),
      );
    }
    if (mapping.transactionField !== undefined) return;
    const rows = operations.filter(({ schema, unused }) =>
      unused !== undefined && (areSingle || schema.kind !== "transaction")
    );
    const names = new Set(
      rows.flatMap(({ unused = {} }) => Object.keys(unused)),
    );
    for (const name of names) {
      if (TRANSACTION_FIELD.test(fold(nameInPath(name)))) {
        refuseRepeats(name, rows);
      }
    }
    for (const name of names) {
      if (areSingle && formsRuns(name, rows)) refuseRepeats(name, rows);
    }
  },
};

function hasOnlySingleSteps(context: Context): boolean {
  const { txn } = context.schema.operations;
  if (txn?.kind !== "transaction" || txn.reads[0] !== "r") return false;
  return possibleCommits(context).every(({ steps }) => steps.length <= 1) &&
    context.operations.every(({ argument }) => stepsIn(argument).length <= 1);
}

/** Identifies a row's client and its value in a field, if it has such a value. */
function groupOf(
  name: string,
  { unused, recorded }: Operation,
): string | undefined {
  const id = unused?.[name] ?? "";
  return id === ""
    ? undefined
    : canonicalJson([recorded.request.process ?? null, id]);
}

/**
 * Checks whether a field changes within some client's rows and, like an ID,
 * never returns to an earlier value of that client.
 */
function formsRuns(name: string, rows: readonly Operation[]): boolean {
  if (isDuration(name) || resemblanceOf(name) === "time") return false;
  const seen = new Set<string>();
  const latest = new Map<unknown, string>();
  for (const row of rows) {
    const group = groupOf(name, row);
    const { process } = row.recorded.request;
    if (group === undefined) continue;
    if (seen.has(group) && latest.get(process) !== group) return false;
    seen.add(group);
    latest.set(process, group);
  }
  return seen.size > latest.size;
}

/** Rejects the history if a field puts several rows in one transaction. */
function refuseRepeats(name: string, rows: readonly Operation[]): void {
  const seen = new Set<string>();
  for (const row of rows) {
    const group = groupOf(name, row);
    if (group === undefined) continue;
    if (seen.has(group)) {
      const id = show(row.unused?.[name]);
      throw new UnmappedError(
        `several records have ${id} in "${name}", so they look like the ` +
          "statements of one transaction. To group them, add " +
          asFlags(`transaction=${name}`) +
          " with --model rw-register or list-append. " +
          "To check each as a transaction of its own, add " +
          asFlags(`ignore=${name}`),
        lineOf(row),
      );
    }
    seen.add(group);
  }
}
