/**
 * Follows the writes of a finding through a key-value store.
 *
 * @module
 */
import {
  type Cause,
  type Finding,
  say,
  type Sentence,
} from "@glomers/checkers/findings";
import { who } from "@glomers/checkers/history";
import {
  type Operation,
  ROUNDING,
  type RunDocument,
} from "../../run/document.ts";
import { operationsOf, outcomeFact } from "../steps.ts";
import {
  isUpdate,
  storeFacts,
  StoreLog,
  type StoreRequest,
} from "../store_requests.ts";
import { formatStoredValue, storeStep } from "../store_steps.ts";
import { type Trace } from "./trace.ts";
import {
  containsWrite,
  describeWrite,
  isIntermediate,
  isValueOf,
  type Write,
  writesOf,
} from "./writes.ts";

/**
 * Returns whether `contents`, a value stored under the request's key, reflects
 * `write`.
 */
function includes(
  { key }: StoreRequest,
  contents: unknown,
  write: Write,
): boolean {
  const numbers: readonly string[] = JSON.stringify(key)?.match(/\d+/g) ?? [];
  if (numbers.length === 0) return containsWrite(contents, write);
  return numbers.length === 1 && numbers[0] === `${write.key}` &&
    isValueOf(contents, write);
}

/** Returns the store requests in which a node tried to store a write. */
function attemptsOf(run: RunDocument, write: Write): StoreRequest[] {
  return StoreLog.of(run).during(write.operation).filter((request) =>
    request.type !== "read" && includes(request, request.value, write) &&
    !includes(request, request.from ?? request.previous?.value, write)
  );
}

/**
 * Detects an acknowledged write whose compare-and-set failed and that was never
 * stored.
 */
export function rejectedWrite(
  run: RunDocument,
  write: Write,
): Trace | undefined {
  const { operation } = write;
  const attempt = attemptsOf(run, write).at(-1);
  if (operation.type !== "ok" || isIntermediate(write)) return undefined;
  if (attempt?.type !== "cas" || attempt.isOk) return undefined;
  const isStored = StoreLog.of(run).updates
    .some((update) => includes(update, update.value, write));
  if (isStored) return undefined;
  const { node, store } = attempt;
  const acknowledged = say`${node} acknowledged ${describeWrite(write)}`;
  const cause = ignoredRejection(operation, attempt, {
    early:
      say`${acknowledged} without waiting for the result of its compare-and-set, which ${store} rejected.`,
    late:
      say`${acknowledged} although ${store} had rejected its compare-and-set. After a failure, read the key again and retry until the compare-and-set succeeds.`,
  });
  return { ...cause, steps: [storeStep(attempt)] };
}

/**
 * Returns the cause for an acknowledged operation whose compare-and-set failed.
 *
 * @param texts the explanations for an acknowledgment before and after the node
 * received the store's reply
 */
export function ignoredRejection(
  operation: Operation,
  attempt: StoreRequest,
  texts: Readonly<Record<"early" | "late", Sentence>>,
): Cause {
  const { reply } = attempt;
  const { end = Infinity } = operation;
  const isEarly = !reply.isDelivered || end < reply.ended - ROUNDING;
  return {
    type: isEarly ? "acknowledged-early" : "cas-not-retried",
    text: isEarly ? texts.early : texts.late,
    facts: [outcomeFact(operation), ...storeFacts(attempt)],
  };
}

/**
 * Detects that an unconditional write, based on an earlier read, erased a
 * stored write.
 */
export function overwrittenWrite(
  run: RunDocument,
  write: Write,
): Trace | undefined {
  const { requests, updates } = StoreLog.of(run);
  const stored = attemptsOf(run, write).find(isUpdate);
  if (stored === undefined || write.operation.type !== "ok") return undefined;
  const eraser = updates.find((update) =>
    update.location === stored.location && update.reply.id > stored.reply.id &&
    !includes(update, update.value, write)
  );
  if (eraser?.type !== "write") return undefined;
  const read = requests.findLast((request) =>
    request.type === "read" && request.isOk && request.node === eraser.node &&
    request.location === eraser.location &&
    request.reply.ended <= eraser.request.sent + ROUNDING &&
    !includes(request, request.value, write)
  );
  if (read === undefined) return undefined;
  // Overwriting a register is correct if another transaction wrote the new
  // value.
  const isReplaced = write.f === "w" &&
    run.operations.flatMap(writesOf).some((other) =>
      other.key === write.key && includes(eraser, eraser.value, other) &&
      (isValueOf(eraser.value, other) || !includes(read, read.value, other))
    );
  if (isReplaced) return undefined;
  const staleness = read.request.id > stored.reply.id && read.store !== "lin-kv"
    ? ` Reads from ${read.store} can also be stale, unlike those from lin-kv.`
    : "";
  const { node, store, key } = eraser;
  return {
    type: "lost-update",
    text: say`${node} read ${
      formatStoredValue(key)
    } from ${store} and received a value without ${
      describeWrite(write)
    }. It then overwrote that key, which erased the change. A read followed by a write is not atomic, so use compare-and-set, with \`create_if_not_exists\` for a new key.${staleness}`,
    facts: storeFacts(read, stored, eraser),
    steps: [stored, eraser].map(storeStep),
  };
}

/**
 * Detects a write that reached the store even though its transaction failed, or
 * even though the transaction later wrote another value to the same key.
 */
export function uncommittedWrite(
  run: RunDocument,
  write: Write,
): Trace | undefined {
  const { operation } = write;
  const stored = attemptsOf(run, write).find(isUpdate);
  const hasFailed = operation.type === "fail";
  if (!stored || !(hasFailed || isIntermediate(write))) return undefined;
  const outcome = hasFailed
    ? "the operation failed"
    : "the same transaction later overwrites that value";
  return {
    type: "stored-before-commit",
    text: say`${stored.node} stored ${
      describeWrite(write)
    } in ${stored.store}, where other operations can read it, although ${outcome}. Store all of an operation's writes in one atomic step.`,
    facts: [outcomeFact(operation), ...storeFacts(stored)],
    steps: [storeStep(stored)],
  };
}

/**
 * Detects that a weakly consistent store served a stale value to one of the
 * finding's operations.
 */
export function staleRead(
  run: RunDocument,
  write: Write,
  finding: Finding,
): Trace | undefined {
  const stored = attemptsOf(run, write).find(isUpdate);
  if (stored === undefined || stored.store === "lin-kv") return undefined;
  const read = operationsOf(run, finding)
    .filter((operation) => operation !== write.operation)
    .flatMap((operation) => StoreLog.of(run).readsDuring(operation))
    .find((read) =>
      read.location === stored.location && stored.reply.id < read.request.id &&
      includes(read, read.previous?.value, write) &&
      !includes(read, read.value, write)
    );
  return read && {
    type: "old-answer",
    text: say`${read.store} served ${read.node} a stale value of ${
      formatStoredValue(read.key)
    }. The value lacked ${
      describeWrite(write)
    }, which the store had already applied. Only lin-kv guarantees the latest value.`,
    facts: storeFacts(stored, read),
    steps: [stored, read].map(storeStep),
  };
}

/** Detects that a transaction's keys were stored separately from each other. */
export function separateKeys(
  run: RunDocument,
  write: Write,
): Trace | undefined {
  const { operation } = write;
  const stored = attemptsOf(run, write).find(isUpdate);
  if (stored === undefined || operation.f !== "txn") return undefined;
  if (!isValueOf(stored.value, write)) return undefined;
  const steps: unknown[][] = Array.isArray(operation.value)
    ? operation.value
    : [];
  if (steps.length < 2) return undefined;
  return {
    type: "separate-keys",
    text: say`${stored.node} stored ${
      describeWrite(write)
    } under a separate ${stored.store} key, although the transaction of ${
      who(operation)
    } has ${steps.length} steps. The store makes each request atomic, but not a sequence of requests.`,
    facts: [outcomeFact(operation), ...storeFacts(stored)],
    steps: [],
  };
}
