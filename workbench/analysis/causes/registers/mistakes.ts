/**
 * Defines models of a key-value store: a correct model, and a faulty model for
 * each common implementation mistake.
 *
 * @module
 */
import { ErrorCode } from "@glomers/maelstrom/basics";
import { type Body } from "../journal_view.ts";

/**
 * The outcome of a request: an error code if it failed, or the returned value
 * if it succeeded.
 */
export interface Answer {
  readonly code?: unknown;
  readonly value?: unknown;
}

/** The values of a store by key. */
export type Values = Map<unknown, unknown>;

type Handler = (values: Values, request: Body) => Answer;

/** The handlers of a store. */
export type Model = Readonly<Record<"read" | "write" | "cas", Handler>>;

/** A store that differs from the correct one in one respect. */
export interface Mistake {
  /** The `type` of the `Cause` that is reported for this mistake. */
  readonly type: string;
  /**
   * A verb phrase that describes the mistake. It follows the node's name in a
   * sentence.
   */
  readonly behavior: string;
  readonly handlers: Partial<Model>;
}

const OK: Answer = {};
const MISSING: Answer = { code: ErrorCode.keyDoesNotExist };
const MISMATCH: Answer = { code: ErrorCode.preconditionFailed };

function read(values: Values, { key }: Body): Answer {
  return values.has(key) ? { value: values.get(key) } : MISSING;
}

function write(values: Values, { key, value }: Body): Answer {
  values.set(key, value);
  return OK;
}

function compare(values: Values, { key, from }: Body): Answer {
  if (!values.has(key)) return MISSING;
  return values.get(key) === from ? OK : MISMATCH;
}

function cas(values: Values, request: Body): Answer {
  const answer = compare(values, request);
  if (answer === OK) values.set(request.key, request.to);
  return answer;
}

function swap(values: Values, { key, to }: Body): Answer {
  return write(values, { key, value: to });
}

/** Returns a handler that treats a falsy value as a missing key. */
function ifTruthy(handler: Handler): Handler {
  return (values, request) =>
    values.get(request.key) ? handler(values, request) : MISSING;
}

/** Returns a handler that delegates to `fallback` for missing keys. */
function unlessMissing(handler: Handler, fallback: Handler): Handler {
  return (values, request) =>
    (values.has(request.key) ? handler : fallback)(values, request);
}

/**
 * Returns a `cas` handler that replies with `wrong` whenever it should reply
 * with `correct`.
 */
function casAnswering(correct: Answer, wrong: Answer): Handler {
  return (values, request) => {
    const answer = cas(values, request);
    return answer === correct ? wrong : answer;
  };
}

function withoutKey(handler: Handler): Handler {
  return (values, request) => handler(values, { ...request, key: null });
}

function mistake(
  type: string,
  behavior: string,
  ...variants: readonly Partial<Model>[]
): Mistake[] {
  return variants.map((handlers) => ({ type, behavior, handlers }));
}

export const CORRECT: Model = { read, write, cas };

export const MISTAKES: readonly Mistake[] = [
  ...mistake(
    "falsy-value",
    "treats a key that holds 0 as missing. Test whether the key exists, not whether its value is truthy",
    { read: ifTruthy(read), cas: ifTruthy(cas) },
    { read: ifTruthy(read) },
    { cas: ifTruthy(cas) },
  ),
  ...mistake(
    "cas-ignores-from",
    "applies a `cas` without comparing the current value with `from`",
    { cas: swap },
    { cas: unlessMissing(swap, () => MISSING) },
  ),
  ...mistake(
    "cas-swapped",
    "swaps the arguments of `cas`: it compares with `to` and stores `from`",
    {
      cas: (values, { key, from, to }) =>
        cas(values, { key, from: to, to: from }),
    },
  ),
  ...mistake(
    "cas-compares-to",
    "compares the current value with `to` instead of `from` in a `cas`",
    { cas: (values, request) => cas(values, { ...request, from: request.to }) },
  ),
  ...mistake(
    "cas-inverted",
    "applies a `cas` only if the current value differs from `from`",
    {
      cas: unlessMissing(
        (values, request) =>
          compare(values, request) === OK ? MISMATCH : swap(values, request),
        () => MISSING,
      ),
    },
  ),
  ...mistake(
    "cas-not-stored",
    "replies `cas_ok` but keeps the old value instead of storing `to`",
    { cas: compare },
  ),
  ...mistake(
    "cas-never-matches",
    "returns error 22 for a `cas` even if the value equals `from`. Check that the two values being compared have the same type",
    { cas: unlessMissing(() => MISMATCH, () => MISSING) },
  ),
  ...mistake(
    "cas-creates",
    "lets a `cas` create a missing key instead of returning error 20",
    { cas: unlessMissing(cas, swap) },
  ),
  ...mistake(
    "cas-stores-anyway",
    "stores `to` even when it returns an error for the `cas`",
    ...[true, false].map((creates): Partial<Model> => ({
      cas(values, request) {
        const answer = compare(values, request);
        if (creates || answer !== MISSING) swap(values, request);
        return answer;
      },
    })),
  ),
  ...mistake(
    "cas-false-ok",
    "replies `cas_ok` without storing anything when the value differs from `from`. Return error 22",
    { cas: casAnswering(MISMATCH, OK) },
    {
      cas(values, request) {
        cas(values, request);
        return OK;
      },
    },
  ),
  ...mistake(
    "wrong-error-code",
    "returns error 20 (key does not exist) when the value differs from `from`. Return error 22",
    { cas: casAnswering(MISMATCH, MISSING) },
  ),
  ...mistake(
    "wrong-error-code",
    "swaps the error codes of `cas`. Return 20 for a missing key and 22 for a different value",
    { cas: unlessMissing(casAnswering(MISMATCH, MISSING), () => MISMATCH) },
  ),
  ...mistake(
    "default-value",
    "returns 0 for a key that does not exist. Return error 20",
    { read: unlessMissing(read, () => ({ value: 0 })) },
    {
      read: unlessMissing(read, () => ({ value: 0 })),
      cas: unlessMissing(
        cas,
        (values, request) =>
          request.from === 0 ? swap(values, request) : MISMATCH,
      ),
    },
  ),
  ...mistake(
    "write-ignored",
    "ignores a `write` to a key that already exists",
    { write: unlessMissing(() => OK, write) },
  ),
  ...mistake(
    "write-not-stored",
    "does not find the values of earlier writes. Check that all handlers use the same map and the same type of key",
    { write: () => OK },
    { read: () => MISSING },
  ),
  ...mistake("key-ignored", "keeps one value for all keys", {
    read: withoutKey(read),
    write: withoutKey(write),
    cas: withoutKey(cas),
  }),
];
