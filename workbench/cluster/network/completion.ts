/**
 * The outcome of an operation, as a client records it in the history.
 *
 * @module
 */
import { ErrorCode, RpcError } from "@glomers/maelstrom";
import { type RpcResult } from "./rpc_client.ts";

/** The outcome of an operation. */
export interface Completion {
  readonly type: "ok" | "fail" | "info";
  readonly value?: unknown;
  readonly error?: unknown;
  readonly [extra: string]: unknown;
}

/**
 * Returns the completion of an operation that received no usable reply. Its
 * type is `fail` if the operation definitely did not happen, and `info` if the
 * outcome is indeterminate.
 *
 * @param idempotent whether the operation has no side effects, as is true of a
 * read. If so, every RPC error is recorded as `fail`. @default false
 */
export function failure(
  { error }: Pick<RpcResult, "error">,
  idempotent = false,
): Completion & { readonly error: unknown } {
  if (error instanceof RpcError) {
    // Maelstrom's clients do not recognize the `notAMember` error code, so they
    // treat the outcome as indeterminate. Do the same here.
    const isKnown = error.code !== ErrorCode.notAMember;
    return {
      type: isKnown && error.definite || idempotent ? "fail" : "info",
      error: [error.code, error.message],
    };
  }
  return { type: "info", error: String(error) };
}
