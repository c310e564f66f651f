/**
 * How an operation ended, as clients tell it.
 *
 * @module
 */
import { ErrorCode, RpcError } from "../../lib/maelstrom.ts";
import { type RpcResult } from "./network/rpc_client.ts";

/** How an operation ended. */
export interface Completion {
  readonly type: "ok" | "fail" | "info";
  readonly value?: unknown;
  readonly error?: unknown;
  readonly [extra: string]: unknown;
}

/**
 * The completion of an operation without a usable reply: `fail` if it certainly
 * did not happen, else `info`.
 *
 * @param idempotent whether the operation changes nothing, as a read: then any
 * error is as good as `fail`. @default false
 */
export function failure(
  { error }: Pick<RpcResult, "error">,
  idempotent = false,
): Completion & { readonly error: unknown } {
  if (error instanceof RpcError) {
    // Maelstrom's clients don't know the code, and so it promises them nothing.
    const isKnown = error.code !== ErrorCode.notAMember;
    return {
      type: isKnown && error.definite || idempotent ? "fail" : "info",
      error: [error.code, error.message],
    };
  }
  return { type: "info", error: String(error) };
}
