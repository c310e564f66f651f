/**
 * Looks up the reads and writes of a recorded transaction, and describes them
 * in clauses that carry their supporting facts.
 *
 * @module
 */
import { type Op } from "../history/history.ts";
import { sameJson } from "@glomers/common";
import { recordsDeletes } from "./deletes.ts";
import { type Fact } from "./facts.ts";
import { plain, say, type Sentence } from "./sentence.ts";
import { nameOf } from "./words.ts";

/** A read, write or append of a transaction. */
export interface MicroOperation {
  readonly f: string;
  readonly key: unknown;
  readonly value: unknown;
}

/** A verb phrase and its evidence. */
export interface Clause {
  readonly text: Sentence;
  readonly facts?: readonly Fact[];
}

/** Returns the micro-operations in the value of an event. */
export function microOperationsOf(
  { value }: Pick<Op, "value">,
): MicroOperation[] {
  if (!Array.isArray(value)) return [];
  return value.filter(Array.isArray)
    .map(([f, key, value = null]) => ({ f, key, value }));
}

/**
 * Returns the results of a successful transaction's reads of a key, in order.
 */
export function readsOf(event: Op, key: unknown): unknown[] {
  if (event.type !== "ok") return [];
  return microOperationsOf(event)
    .filter((part) => part.f === "r" && sameJson(part.key, key))
    .map(({ value }) => value);
}

/**
 * Checks whether the result of a read equals `value` or is a list that contains
 * `value`.
 */
export function shows(result: unknown, value: unknown): boolean {
  return sameJson(result, value) ||
    Array.isArray(result) && result.some((element) => sameJson(element, value));
}

/**
 * Checks whether any of a transaction's reads of a key returned `value`, by
 * itself or in a list.
 */
export function hasRead(event: Op, key: unknown, value: unknown): boolean {
  return readsOf(event, key).some((result) => shows(result, value));
}

/**
 * Returns the fact that a transaction observed a value, or that it missed it.
 */
export function readFact(event: Op, key: unknown, value: unknown): Fact {
  const kind = hasRead(event, key, value) ? "observed" : "missed";
  return { kind, operation: event.index, key, value };
}

const WRITE_VERBS = {
  w: { past: "wrote", attempt: "tried to write" },
  append: { past: "appended", attempt: "tried to append" },
  send: { past: "sent", attempt: "tried to send" },
} as const;

/**
 * Describes a write. Unless the transaction succeeded, the write is described
 * as an attempt.
 *
 * @param invocation the transaction's invocation, which determines whether the
 * verb is "write", "append" or "send"
 * @param end the completion, or the invocation if the transaction never
 * completed
 */
export function writeClause(
  invocation: Op,
  end: Op,
  key: unknown,
  values: Sentence,
): Clause {
  if (recordsDeletes(invocation) && plain(values) === "null") {
    const verb = end.type === "ok" ? "deleted" : "tried to delete";
    return { text: say`${verb} ${nameOf(key)}` };
  }
  const functions = microOperationsOf(invocation).map(({ f }) => f);
  const kind = (["append", "send"] as const).find((f) => functions.includes(f));
  const { past, attempt } = WRITE_VERBS[kind ?? "w"];
  const verb = end.type === "ok" ? past : attempt;
  return { text: say`${verb} ${values} to ${nameOf(key)}` };
}
