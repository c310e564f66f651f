/**
 * The rule that decides whether each operation took effect, using a fixed list
 * of outcome words. A history with an unknown word is rejected, because
 * treating that operation as indeterminate could remove the evidence of a
 * violation.
 *
 * @module
 */
import { ErrorCode, errorName } from "../../../lib/errors.ts";
import { fold, nameInPath } from "../../formats/field_names.ts";
import { show } from "../../formats/format.ts";
import { isOpType } from "../../history.ts";
import { capital, withArticle } from "../../findings/words.ts";
import { ANY_WORD, asFlags, MappingError } from "../mapping.ts";
import {
  type Assume,
  type Context,
  lineOf,
  type Operation,
  refusal,
  type Rule,
} from "../operation.ts";
import {
  asWord,
  errorClassOf,
  meaningOfWord,
  topicOf,
  type WordMeaning,
} from "../outcome_words.ts";
import { fieldOf, type Signal } from "../records/parts.ts";
import { unknownWord } from "../records/suggestions.ts";
import { isCompareAndSet } from "../schema.ts";
import { isNothing, isRecord, isZeroValue } from "../values.ts";

/**
 * The interpretation of one signal (a field that indicates the outcome). It is
 * either the meaning of an outcome word or one of the following:
 *
 * - `unsuccessful`: a flag such as `success: false`, without a reason.
 * - `not-found`: the flag `found: false`, which may mean that the key was
 *   missing or merely that the client never set the field.
 * - `timeout-message`: an error in free text that mentions a timeout.
 * - `message`: any other error in free text.
 * - `unknown`: a word that is not in the list.
 */
type Reading =
  | WordMeaning
  | "unsuccessful"
  | "not-found"
  | "timeout-message"
  | "message"
  | "unknown";

/**
 * The interpretations in order of precedence. If an operation has several, the
 * first in this list determines its outcome.
 */
const PRECEDENCE: readonly Reading[] = [
  "info",
  "absent",
  "mismatch",
  "timeout-message",
  "fail",
  "unknown",
  "message",
  "error",
  "unsuccessful",
  "not-found",
];

const NO_ERROR = /^(none|nil|null|<nil>|noerror|0+)$/;

const DESCRIPTIONS: Partial<Record<Reading, string>> = {
  ok: "success",
  return: "a completion",
  fail: "a definite failure",
  info: "an indeterminate outcome",
  error: "an indeterminate outcome",
  absent: "a missing key or an empty queue",
  mismatch: "a refused compare-and-set",
};

export const outcomes: Rule = {
  name: "outcomes",
  apply(context, assume) {
    for (const operation of context.operations) {
      const { response, irregularEnd } = operation.recorded;
      if (response === undefined) continue;
      const { type } = response;
      if (type === "fail" || type === "info") {
        operation.outcome = type;
        if (type === "fail") readErrorOfFailure(operation, context, assume);
        continue;
      }
      operation.outcome = "ok";
      const isStatedOk = operation.signals.length > 0
        ? decide(operation, context, assume)
        : type === "ok";
      if (irregularEnd !== undefined && operation.outcome === "ok") {
        checkIrregularEnd(operation, isStatedOk);
      }
    }
  },
};

/**
 * Interprets an event such as `{type: "fail", error: "empty"}`. Jepsen discards
 * failed operations. This function keeps the information in the error, because
 * the claim that the operation found nothing can be checked.
 */
function readErrorOfFailure(
  operation: Operation,
  { mapping, log, isChecked }: Context,
  assume: Assume,
): void {
  const { f, schema, error } = operation;
  const word = isNothing(error) ? undefined : asWord(error);
  if (word === undefined || !isChecked) return;
  const mapped = mapping.meaningOf(word, "error");
  const meaning = mapped ?? (log.isStrict ? undefined : meaningOfWord(word));
  if (meaning === "absent" && schema.kind === "query") {
    operation.outcome = "ok";
    operation.result = undefined;
    setAbsent(operation);
  } else if (meaning === "mismatch" && isCompareAndSet(operation.schema)) {
    setRefused(operation);
  } else return;
  if (mapped !== undefined) return;
  const text = `A failed ${f} with the error ${show(word)} is read as ` +
    `${DESCRIPTIONS[meaning]}.`;
  assume(text, operation);
  log.doubt(
    `${text} It may instead have observed nothing.`,
    `error.${word}=fail`,
    `error.${word}=${meaning}`,
  );
}

/**
 * Sets an operation's outcome, and returns whether any field explicitly reports
 * success.
 */
function decide(
  operation: Operation,
  context: Context,
  assume: Assume,
): boolean {
  // A lone status `ok` is the most common case, and needs no interpretation.
  const [first] = operation.signals;
  const isPlainOk = operation.signals.length === 1 && first.role === "status" &&
    first.value === "ok" && !context.mapping.hasWords;
  if (isPlainOk) return true;
  const readings = new Map<Reading, Signal>();
  for (const signal of operation.signals) {
    const reading = read(signal, operation, context, assume);
    if (reading !== undefined) readings.getOrInsert(reading, signal);
  }
  const isStatedOk = readings.has("ok") ||
    operation.recorded.response?.type === "ok";
  const statedFailure = readings.get("fail");
  // The standard status `fail` guarantees that the operation did not take
  // effect, so it overrides any signal that suggests an indeterminate outcome.
  if (statedFailure?.role === "status" && statedFailure.value === "fail") {
    readings.delete("info");
    readings.delete("timeout-message");
  }
  const reading = PRECEDENCE.find((reading) => readings.has(reading));
  const signal = reading && readings.get(reading);
  if (reading === undefined || signal === undefined) return isStatedOk;

  switch (reading) {
    case "unknown":
      throw refuseWord(operation, signal);
    case "timeout-message":
    case "message":
      readMessage(operation, signal, isStatedOk, assume);
      break;
    case "unsuccessful":
      readUnsuccessful(
        operation,
        signal,
        readings.has("not-found"),
        context,
        assume,
      );
      break;
    case "not-found":
      if (operation.schema.kind === "query") setAbsent(operation);
      break;
    case "absent":
      setAbsent(operation);
      break;
    case "mismatch":
      setRefused(operation);
      break;
    default:
      operation.outcome = reading === "fail" ? "fail" : "info";
      if (!isOpType(signal.value)) operation.error ??= signal.value;
  }
  return isStatedOk;
}

function read(
  { field, role, value }: Signal,
  operation: Operation,
  { mapping }: Context,
  assume: Assume,
): Reading | undefined {
  const word = asWord(role === "error" ? codeOf(value) : value);
  const scopes = role === "result" ? [operation.f, field, role] : [field, role];
  const errorClass = role === "error" ? errorClassOf(value) : undefined;
  const mapped = [word, errorClass]
    .map((name) => name && mapping.meaningOf(name, ...scopes))
    .find(Boolean) || undefined;
  if (mapped !== undefined) return mapped;
  if (role === "success") return value ? "ok" : "unsuccessful";
  if (role === "found") return value ? undefined : "not-found";
  if (role === "flag") {
    const name = nameInPath(field);
    return value ? meaningOfWord(name.replace(/^is_?/i, "")) : undefined;
  }
  if (isNothing(value) || value === "") return undefined;
  if (role === "error") {
    if (isZeroValue(value) || NO_ERROR.test(fold(word ?? ""))) return undefined;
    if (value === true) return "error";
  }
  const meaning = meaningOfWord(word);
  if (meaning === undefined) {
    const isText = role === "error" && (word === undefined || /\s/.test(word));
    const fallback = mapping.meaningOf(ANY_WORD, ...scopes);
    if (fallback !== undefined || !isText) return fallback ?? "unknown";
    return topicOf(show(value)) === "timeout" ? "timeout-message" : "message";
  }
  const isAcknowledgement = role === "result" && meaning === "ok";
  if (!(role === "status" && isOpType(word)) && !isAcknowledgement) {
    const description = DESCRIPTIONS[meaning] ?? meaning;
    assume(`${show(word)} in "${field}" means ${description}.`, operation);
  }
  return meaning;
}

/** Returns the identifying part of an error such as `[20, "no such key"]`. */
function codeOf(error: unknown): unknown {
  const candidates = isRecord(error)
    ? [error.code, error.name, error.type, error.message]
    : [error].flat();
  const known = candidates.find((part) =>
    typeof part === "string" && meaningOfWord(part) !== undefined
  );
  return known ?? error;
}

function refuseWord(
  operation: Operation,
  { field, role, value }: Signal,
): Error {
  const scope = role === "error" || role === "result" ? role : "status";
  return unknownWord(field, value, lineOf(operation), { scope });
}

/**
 * Interprets a free-text error message. The operation is marked as
 * indeterminate unless the message is ambiguous, in which case the history is
 * rejected.
 */
function readMessage(
  operation: Operation,
  signal: Signal,
  isStatedOk: boolean,
  assume: Assume,
): void {
  const { field, value } = signal;
  if (isStatedOk) {
    throw new MappingError(
      `the ${operation.f} is recorded as successful, but has the error ` +
        show(value),
      lineOf(operation),
      ["error.*=info"],
      "If an operation with an error may or may not have happened",
      `(if the error does not matter, --map ignore=${field})`,
    );
  }
  const topic = topicOf(show(value));
  // The message may mean that the key was not found. Treating such a read as
  // indeterminate would discard its result, which could hide a lost write.
  const mayBeAbsence = topic === "absence" ||
    topic === undefined && operation.schema.kind === "query";
  if (mayBeAbsence) {
    const word = errorClassOf(value) ??
      (typeof value === "string" ? value : ANY_WORD);
    throw new MappingError(
      `the error ${show(value)} is not a known outcome`,
      lineOf(operation),
      [`error.${word}=absent`],
      "If it means that nothing was found",
      `(or replace absent with fail or info; ${asFlags("error.*=info")} ` +
        "covers all messages)",
    );
  }
  operation.outcome = "info";
  operation.error ??= value;
  assume(
    `An operation with an error message in "${field}" is indeterminate.`,
    operation,
  );
}

/**
 * Interprets a flag such as `success: false`, which can mean either a rejection
 * or a timeout. This function assumes a rejection, which is the stricter
 * interpretation, and records the ambiguity.
 */
function readUnsuccessful(
  operation: Operation,
  { field }: Signal,
  isNotFound: boolean,
  { log, isChecked }: Context,
  assume: Assume,
): void {
  const { schema, result } = operation;
  if (!isChecked && !field.includes(".")) {
    operation.outcome = "info";
    return assume(
      `An operation with "${field}" set to false is indeterminate.`,
      operation,
    );
  }
  // In Go, `value, ok := store[key]` sets `ok` to false if the key is missing.
  const isLookup = schema.kind === "query" && /(^|\.)ok$/i.test(field);
  if (isLookup && !isZeroValue(result)) return;
  if (schema.kind === "query" && !isLookup) {
    operation.outcome = "fail";
    return assume(
      `${
        capital(withArticle(operation.f))
      } with "${field}" set to false is read as a failure.`,
      operation,
    );
  }
  if (isLookup || isNotFound && schema.kind === "deletion") {
    setAbsent(operation);
  } else setRefused(operation);
  const text = isLookup
    ? `${
      capital(withArticle(operation.f))
    } with "${field}" set to false is read as finding nothing.`
    : `${
      capital(withArticle(operation.f))
    } with "${field}" set to false is read as a definite failure.`;
  assume(text, operation);
  const refused = isCompareAndSet(operation.schema) ? "mismatch" : "fail";
  const flag = `${nameInPath(field)}.false`;
  log.doubt(
    `${text} It may instead have timed out.`,
    `${flag}=info`,
    `${flag}=${isLookup ? "absent" : refused}`,
  );
}

/**
 * Marks an operation as rejected. A rejected compare-and-set shows that the
 * value differed from the expected value.
 */
export function setRefused(operation: Operation): void {
  operation.outcome = "fail";
  if (isCompareAndSet(operation.schema)) {
    setError(operation, ErrorCode.preconditionFailed);
  }
}

/**
 * Records that an operation found its key missing. The checker treats this as
 * an observation of the key's state.
 */
function setAbsent(operation: Operation): void {
  const { schema, result } = operation;
  if (schema.kind === "query") {
    if (!isZeroValue(result)) {
      throw refusal(
        operation,
        `the ${operation.f} is recorded as finding nothing, but has the ` +
          `result ${show(result)}`,
      );
    }
    operation.result = null;
    operation.error = undefined;
    operation.signals = [];
  } else if (schema.kind === "deletion") {
    operation.f = schema.read;
    operation.schema = { kind: "query", result: "any" };
    operation.result = null;
    operation.error = undefined;
  } else {
    operation.outcome = "fail";
    if (isCompareAndSet(operation.schema)) {
      setError(operation, ErrorCode.keyDoesNotExist);
    }
  }
}

function setError(operation: Operation, code: number): void {
  operation.error = [code, operation.error ?? errorName(code)];
}

/**
 * Checks an operation that seems to have succeeded but has no usable end time.
 */
function checkIrregularEnd(operation: Operation, isStatedOk: boolean): void {
  const { f, recorded: { request, irregularEnd } } = operation;
  if (irregularEnd === "overlapping") {
    throw new MappingError(
      `the ${f} ends after the next operation of its process starts, but a ` +
        "process performs one operation at a time",
      lineOf(operation),
      [`ignore=${fieldOf(request, "process")}`],
      "If clients send several requests at once",
    );
  }
  if (isStatedOk) {
    throw refusal(
      operation,
      `the ${f} is recorded as successful, but has no end time`,
    );
  }
  operation.outcome = "info";
}
