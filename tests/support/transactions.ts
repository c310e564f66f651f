/**
 * A short notation for transactions and their results.
 *
 * @module
 */
import assert from "node:assert/strict";
import { type RegisterOp } from "@glomers/maelstrom";
import { type Answer } from "./cluster.ts";

/** Parses reads and writes such as `r x` and `w x 1`. */
export function operations(text: string): RegisterOp[] {
  return text.split(", ").map((one) => {
    const [f, key, value] = one.split(" ");
    return f === "r" ? ["r", key, null] : ["w", key, Number(value)];
  });
}

/** Returns the values that a completed transaction read, in order. */
export function reads({ replies }: Answer): unknown[] {
  assert.equal(replies.length, 1);
  const [reply] = replies;
  assert.equal(reply.type, "txn_ok");
  assert(Array.isArray(reply.txn));
  return reply.txn.filter(([f]) => f === "r").map(([, , value]) => value);
}
