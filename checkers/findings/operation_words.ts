/**
 * Describes operations in plain English. Only a successful operation is
 * described as having happened; any other is described as an attempt.
 *
 * @module
 */
import { ErrorCode } from "@glomers/maelstrom/basics";
import { codeOf, isRefused, mentionsTimeout } from "./failures.ts";
import { type History, type Op, type Pair, who } from "../history/history.ts";
import { observationsOf, type Seen } from "../history/observation.ts";
import { valueAtKey } from "../history/util/keyed.ts";
import { capital, countLeading, sameJson } from "@glomers/common";
import { and, list, say, type Sentence } from "./sentence.ts";
import {
  describeTransaction,
  type Focus,
  isTransaction,
} from "./describe_transaction.ts";
import { functionOf, recordsDeletes } from "./deletes.ts";
import { displayValue, isNothing, nameOf } from "./words.ts";
import { displayAgainst } from "./differences.ts";

/**
 * Returns the operation to which an event belongs.
 *
 * @param index the event's `index` field, which differs from its position in
 * `history` if `history` is an excerpt of a longer history
 */
export function operationAt(history: History, index: number): Pair | undefined {
  const at = countLeading(history.length, (i) => history[i].index < index);
  const op = history.at(at);
  if (op?.index !== index) return undefined;
  const isBegin = op.type === "invoke";
  const step = isBegin ? 1 : -1;
  for (let i = at + step; i >= 0 && i < history.length; i += step) {
    const other = history[i];
    if (other.process !== op.process) continue;
    if (isBegin === (other.type === "invoke")) break;
    return isBegin
      ? { invoke: op, complete: other }
      : { invoke: other, complete: op };
  }
  return { invoke: op };
}

/** Returns a sentence such as `Client 3 tried to write 2, which failed.` */
export function describeOperation(operation: Pair, focus: Focus): Sentence {
  const client = capital(who(operation.invoke));
  return say`${client} ${describeAction(operation, focus)}${
    outcome(operation)
  }.`;
}

/**
 * Returns a clause that describes the outcome, or an empty string if the
 * operation succeeded or was a read of a missing key.
 */
export function outcome({ complete }: Pair): string {
  if (complete?.type === "ok" || isMissingKey(complete)) return "";
  if (complete?.type !== "fail") return ", with an unknown outcome";
  if (mentionsTimeout(complete)) {
    return ", which timed out and is recorded as failed";
  }
  return isRefused(complete)
    ? `, which was refused${refusalReason(complete)}`
    : ", which failed";
}

/**
 * Returns a clause such as ` because the key was not found`, or an empty
 * string.
 */
export function refusalReason(complete: Op): string {
  return codeOf(complete) === ErrorCode.keyDoesNotExist
    ? " because the key was not found"
    : "";
}

/** Checks whether a read failed because its key does not exist. */
function isMissingKey(complete: Op | undefined): boolean {
  return complete?.type === "fail" && complete.f === "read" &&
    codeOf(complete) === ErrorCode.keyDoesNotExist;
}

/** Returns a verb phrase such as `wrote 2` or `tried to write 2`. */
export function describeAction(operation: Pair, focus: Focus): Sentence {
  const { invoke, complete } = operation;
  const effect = describeEffect(operation, focus);
  const { seen, isRefused } = observationsOf(invoke).at(0) ?? {};
  const isImplied = seen === "present" && recordsDeletes(invoke);
  if (seen === undefined || isImplied || invoke.f === "txn") return effect;
  if (isRefused) return say`found ${describeSeen(seen)} when it ${effect}`;
  return complete?.type === "ok"
    ? say`found ${describeSeen(seen)} and ${effect}`
    : effect;
}

/** Returns the object of "found", such as `no value`. */
export function describeSeen(seen: Seen): Sentence {
  if (typeof seen === "object") return say`${displayValue(seen.value)}`;
  return seen === "absent" ? say`no value` : say`a value`;
}

function describeEffect(
  { invoke, complete }: Pair,
  focus: Focus,
): Sentence {
  const valueOf = (op: Op): unknown =>
    focus.key === undefined ? op.value : valueAtKey(op, focus.key);
  const deletes = recordsDeletes(invoke);
  // A delete that found no key is checked as a read.
  if (
    deletes && ["read", "get"].includes(invoke.f) && complete?.type === "ok"
  ) {
    return say`found nothing to delete`;
  }
  if (isMissingKey(complete)) return say`found nothing`;
  const requested = withShortSteps(invoke);
  if (complete?.type !== "ok") {
    const attempt = isTransaction(requested)
      ? describeRequests(requested, focus, deletes)
      : verbOf(functionOf(invoke)).attempt(valueOf(invoke), focus);
    return say`tried to ${attempt}`;
  }
  if (isTransaction(requested)) {
    const value = withShortSteps(complete);
    return describeTransaction(
      isTransaction(value) ? value : requested,
      focus,
      deletes,
    );
  }
  const phrase = verbOf(functionOf(invoke))
    .success(valueOf(invoke), valueOf(complete), focus);
  // If an increment returns the new sum, that sum is the only part of the
  // operation that can be wrong, so the description must include it.
  const { sumAfter } = complete;
  return sumAfter === undefined
    ? phrase
    : say`${phrase} and got the sum ${displayValue(sumAfter)}`;
}

const SHORT_STEPS: ReadonlyMap<unknown, string> = new Map([
  ["read", "r"],
  ["write", "w"],
]);

/**
 * Returns an event's value, with the steps `read` and `write` as `r` and `w`.
 */
function withShortSteps({ f, value }: Op): unknown {
  if (f !== "txn" || !Array.isArray(value)) return value;
  return value.map((step) =>
    Array.isArray(step) && SHORT_STEPS.has(step[0])
      ? step.with(0, SHORT_STEPS.get(step[0]))
      : step
  );
}

/**
 * The maximum number of micro-operations listed for an attempted transaction.
 */
const MAX_REQUESTS = 5;

/**
 * Describes the micro-operations that a transaction requested, preferring those
 * on the keys in `focus`.
 */
function describeRequests(
  transaction: readonly (readonly unknown[])[],
  { key, keys = key === undefined ? [] : [key] }: Focus,
  deletes: boolean,
): Sentence {
  const inFocus = transaction.filter(([, name]) =>
    keys.some((key) => sameJson(key, name))
  );
  const requests = (inFocus.length > 0 ? inFocus : transaction).map(
    ([f, key, value]) => {
      if (f === "poll") return say`poll`;
      if (f === "r") return say`read ${nameOf(key)}`;
      if (deletes && value === null) return say`delete ${nameOf(key)}`;
      const verb = f === "w" ? "write" : `${f}`;
      return say`${verb} ${displayValue(value)} to ${nameOf(key)}`;
    },
  );
  return and(
    requests.length > MAX_REQUESTS
      ? [...requests.slice(0, MAX_REQUESTS), say`more`]
      : requests,
  );
}

/**
 * The two ways to describe operations with a given function (`f`): as an
 * attempt and as a success.
 */
interface Verb {
  /** Returns a phrase in the infinitive, which follows "tried to". */
  attempt(input: unknown, focus: Focus): Sentence;
  /** Returns a phrase in the past tense. */
  success(input: unknown, output: unknown, focus: Focus): Sentence;
}

/**
 * Returns a verb whose grammatical object depends only on the request, not on
 * the result.
 */
function regular(
  infinitive: string,
  past: string,
  object: (input: unknown, focus: Focus) => Sentence = (
    input,
  ) => [displayValue(input)],
): Verb {
  return {
    attempt: (input, focus) => say`${infinitive} ${object(input, focus)}`,
    success: (input, _, focus) => say`${past} ${object(input, focus)}`,
  };
}

/**
 * Returns the verb for an operation that removes an element from a collection.
 */
function removal(infinitive: string, past: string): Verb {
  return {
    attempt: () => say`${infinitive} a value`,
    success: (_, output) =>
      say`${past} ${isNothing(output) ? "nothing" : displayValue(output)}`,
  };
}

const read: Verb = {
  attempt: () => say`read`,
  success: (_, output, { values }) => describeRead(output, values),
};

const position = regular(
  "look up",
  "looked up",
  (_, { key }) =>
    say`its position${key === undefined ? "" : ` in ${nameOf(key)}`}`,
);

const verbs: ReadonlyMap<string, Verb> = new Map(Object.entries<Verb>({
  read,
  get: read,
  "read-init": read,
  write: regular("write", "wrote"),
  put: regular("write", "wrote"),
  delete: regular("delete", "deleted", () => say`the value`),
  append: regular("append", "appended"),
  add: regular("add", "added"),
  broadcast: regular("broadcast", "broadcast"),
  enqueue: regular("enqueue", "enqueued"),
  push: regular("push", "pushed"),
  insert: regular("insert", "inserted"),
  dequeue: removal("dequeue", "dequeued"),
  pop: removal("pop", "popped"),
  assign: position,
  subscribe: position,
  acquire: regular("acquire", "acquired", () => say`the lock`),
  release: regular("release", "released", () => say`the lock`),
  cas: regular("change", "changed", describeChange),
  transfer: regular("move", "moved", describeTransfer),
  drain: {
    attempt: () => say`drain the queue`,
    success: (_, output, { values }) =>
      say`drained the queue and got ${
        isNothing(output) ? "nothing" : displayAgainst(output, [], values)
      }`,
  },
  generate: {
    attempt: () => say`generate an ID`,
    success: (_, output) => say`got the ID ${displayValue(output)}`,
  },
  echo: {
    attempt: (input) => say`echo ${displayValue(input)}`,
    success: (input, output) =>
      isNothing(output)
        ? say`sent ${displayValue(input)}`
        : say`sent ${displayValue(input)} and got ${displayValue(output)}`,
  },
}));

/**
 * Returns the verb for an operation's `f` field, or a generic verb if `f` is
 * not recognized.
 */
function verbOf(f: string): Verb {
  const request = (input: unknown): Sentence =>
    isNothing(input) ? say`${f}` : say`${f} ${displayValue(input)}`;
  const generic: Verb = {
    attempt: (input) => say`run ${request(input)}`,
    success: (input, output) =>
      isNothing(output) || sameJson(output, input ?? null)
        ? say`ran ${request(input)}`
        : say`got ${displayValue(output)} from ${request(input)}`,
  };
  const verb = verbs.get(f);
  if (verb === undefined) return generic;
  // An update that returned false did not do what its verb says.
  return {
    ...verb,
    success: (input, output, ...rest) =>
      (output === false && !isNothing(input) && input !== false
        ? generic
        : verb)
        .success(input, output, ...rest),
  };
}

function describeChange(input: unknown): Sentence {
  return Array.isArray(input) && input.length === 2
    ? say`${displayValue(input[0])} to ${displayValue(input[1])}`
    : say`${displayValue(input)}`;
}

function describeTransfer(input: unknown): Sentence {
  if (!isTransfer(input)) return say`${displayValue(input)}`;
  const { amount, from, to } = input;
  return say`${displayValue(amount)} from ${String(from)} to ${String(to)}`;
}

interface Transfer {
  readonly from: unknown;
  readonly to: unknown;
  readonly amount: unknown;
}

export const isTransfer = (value: unknown): value is Transfer =>
  typeof value === "object" && value !== null && "from" in value &&
  "to" in value && "amount" in value;

/** Describes a read. For a list, it states which of `values` were present. */
function describeRead(answer: unknown, values: readonly unknown[]): Sentence {
  if (isNothing(answer)) return say`found nothing`;
  const isWhole = values.some((value) => sameJson(value, answer));
  if (!Array.isArray(answer) || isWhole || values.length === 0) {
    return say`read ${displayValue(answer)}`;
  }
  const isThere = (value: unknown) =>
    answer.some((element) => sameJson(element, value));
  const shown = values.filter(isThere).map(displayValue);
  const missed = values.filter((value) => !isThere(value)).map(displayValue);
  if (missed.length === 0) return say`saw ${list(shown)}`;
  return shown.length === 0
    ? say`did not see ${list(missed, "or")}`
    : say`saw ${list(shown)}, but not ${list(missed, "or")}`;
}
