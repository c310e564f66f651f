/**
 * The rule for the writes of transactions that are not known to have committed.
 *
 * @module
 */
import { sameJson } from "@glomers/common";
import { type Assume, type Rule, type RuleContext } from "../operation.ts";
import { completionOf, invocationOf } from "../records/recording.ts";
import { identityOf } from "../values.ts";
import { possibleCommits, stepsIn, type TransactionStep } from "./steps.ts";

/** The beginning of the note for a history whose retries reuse their values. */
export const RETRY_NOTE =
  "A failed transaction shares a written value with another attempt";

/** A value that a failed transaction wrote to a key. */
interface FailedWrite {
  /** The position of the first failed transaction that wrote it. */
  readonly first: number;
  /** The position of the first other writer that may have committed. */
  retry?: number;
  /** Whether the value was read before the retry began. */
  isReadEarly?: boolean;
}

/** Failed writes by the identities of their key and value. */
type FailedWrites = Map<unknown, Map<unknown, FailedWrite>>;

function find(
  writes: FailedWrites,
  key: unknown,
  value: unknown,
): FailedWrite | undefined {
  return writes.get(identityOf(key))?.get(identityOf(value));
}

function isWrite(step: TransactionStep): boolean {
  return Array.isArray(step) && step[0] !== "r" && (step[2] ?? null) !== null;
}

export const attempts: Rule = {
  name: "attempts",
  apply(context, assume) {
    const { operations, schema: { operations: { txn } } } = context;
    if (txn?.kind !== "transaction" || txn.reads[0] !== "r") return;
    for (const operation of operations) {
      if (operation.outcome === "ok") continue;
      const completed = stepsIn(operation.result);
      for (const [i, step] of stepsIn(operation.argument).entries()) {
        if (step[0] === "r" || step[2] !== null) continue;
        const [name, key, value = null] = completed[i] ?? [];
        if (value === null || !sameJson([name, key, null], step)) continue;
        operation.argument = stepsIn(operation.argument).with(i, completed[i]);
        assume(
          "A write that was invoked without a value uses the value in its completion.",
          operation,
        );
      }
    }

    removeRepeatedWrites(context, assume);
  },
};

function removeRepeatedWrites(context: RuleContext, assume: Assume): void {
  const failed = context.operations.filter(({ outcome }) => outcome === "fail");
  const writes: FailedWrites = new Map();
  for (const { argument, position } of failed) {
    for (const [, key, value] of stepsIn(argument).filter(isWrite)) {
      writes.getOrInsertComputed(identityOf(key), () => new Map()).getOrInsert(
        identityOf(value),
        { first: position },
      );
    }
  }
  if (writes.size === 0) return;
  if (markRetries(writes, context)) markEarlyReads(writes, context);
  for (const operation of failed) {
    const steps = stepsIn(operation.argument);
    const own = steps.filter((step) => {
      const write = isWrite(step) && find(writes, step[1], step[2]);
      if (!write) return true;
      return write.first === operation.position &&
        (write.retry === undefined || write.isReadEarly);
    });
    if (own.length === steps.length) continue;
    operation.argument = own;
    operation.result = undefined;
    assume(
      `${RETRY_NOTE}. Reads of the value are attributed to that attempt.`,
      operation,
    );
  }
}

/** Finds the first retry of each write, and returns whether there is any. */
function markRetries(writes: FailedWrites, context: RuleContext): boolean {
  let hasRetries = false;
  for (const { position, steps } of possibleCommits(context)) {
    for (const step of steps) {
      const write = isWrite(step) && find(writes, step[1], step[2]);
      if (!write) continue;
      write.retry = Math.min(write.retry ?? position, position);
      hasRetries = true;
    }
  }
  return hasRetries;
}

/**
 * Finds the reads that a retry cannot explain. A level that ignores real time
 * would order such a read after the retry, so the failed write must remain.
 */
function markEarlyReads(writes: FailedWrites, context: RuleContext): void {
  const { operations, timeline, hasRealTime } = context.recording;
  const ranks = new Int32Array(2 * operations.length);
  for (const [rank, event] of timeline.events.entries()) ranks[event] = rank;
  const precedes = (a: number, b: number): boolean =>
    ranks[completionOf(a)] < ranks[invocationOf(b)] &&
    (hasRealTime || operations[a].process === operations[b].process);
  const hasLists = Object.values(context.schema.operations).some((schema) =>
    schema.kind === "transaction" && "append" in schema.steps
  );
  let line: number | undefined;
  for (const { position, steps, isOk } of possibleCommits(context)) {
    if (!isOk) continue;
    for (const [name, key, read] of steps) {
      if (name !== "r") continue;
      for (const value of hasLists && Array.isArray(read) ? read : [read]) {
        const write = find(writes, key, value);
        if (write?.retry === undefined || !precedes(position, write.retry)) {
          continue;
        }
        write.isReadEarly = true;
        if (precedes(position, write.first)) continue;
        line ??= operations[position].responseLine;
      }
    }
  }
  // In a SQL log, the row may have begun with the value, which `sql/` decides.
  if (line === undefined || context.recording.statements) return;
  context.log.observe(
    `The transaction on line ${line} read a value that a failed transaction ` +
      "wrote, before the retry of that write began. Unless the key had that " +
      "value for another reason, this is an aborted read (G1a).",
  );
}
