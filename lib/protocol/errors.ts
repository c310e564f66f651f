/**
 * The errors of Maelstrom's protocol.
 *
 * @module
 */

/**
 * The protocol's error codes by name:
 * https://github.com/jepsen-io/maelstrom/blob/main/resources/errors.edn
 *
 * `notAMember` means that the node is not a member of the cluster:
 * https://github.com/jepsen-io/maelstrom/pull/101
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { ErrorCode, RpcError } from "glomers";
 *
 * const error = new RpcError(ErrorCode.abort, "another writer won");
 * assert.equal(error.code, 14);
 * ```
 */
export const ErrorCode = {
  timeout: 0,
  nodeNotFound: 1,
  notSupported: 10,
  temporarilyUnavailable: 11,
  malformedRequest: 12,
  crash: 13,
  abort: 14,
  keyDoesNotExist: 20,
  keyAlreadyExists: 21,
  preconditionFailed: 22,
  txnConflict: 30,
  notAMember: 40,
} as const;

/**
 * The error codes that leave the outcome indeterminate, because the operation
 * may have happened or may still happen.
 */
const indefinite: readonly number[] = [ErrorCode.timeout, ErrorCode.crash];

const namesOfErrors = new Map<number, string>(
  Object.entries(ErrorCode).map(([name, code]) => [
    code,
    name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
  ]),
);

/**
 * Returns the protocol's name for an error code, such as `txn-conflict`, or
 * undefined for an unknown code.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { ErrorCode, errorName } from "glomers";
 *
 * assert.equal(errorName(ErrorCode.txnConflict), "txn-conflict");
 * assert.equal(errorName(1000), undefined); // A program-specific code.
 * ```
 */
export function errorName(code: number): string | undefined {
  return namesOfErrors.get(code);
}

/**
 * A protocol error. The promise of a failed request rejects with this error,
 * and a handler can throw it to send an error reply.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { ErrorCode, RpcError } from "glomers";
 *
 * const full = new RpcError(ErrorCode.temporarilyUnavailable, "queue is full");
 * assert.ok(full.definite); // The operation did not happen.
 * const timeout = new RpcError(ErrorCode.timeout, "no reply within 1000 ms");
 * assert.ok(!timeout.definite); // The outcome is indeterminate.
 * ```
 */
export class RpcError extends Error {
  /** Always "RpcError". */
  override readonly name = "RpcError";

  /**
   * Creates an error.
   *
   * @param code an {@linkcode ErrorCode}, or a custom code of 1000 or more
   */
  constructor(readonly code: number, text: string) {
    super(text);
  }

  /**
   * Checks for an `RpcError`, including one from another copy of this library.
   */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (super[Symbol.hasInstance](value)) return true;
    // A subclass inherits this method, but must match only its own instances.
    if (this !== RpcError) return false;
    return value instanceof Error && value.name === "RpcError" &&
      "code" in value && typeof value.code === "number";
  }

  /** Whether the operation certainly did not happen and never will. */
  get definite(): boolean {
    return namesOfErrors.has(this.code) && !indefinite.includes(this.code);
  }
}

/**
 * Checks whether a thrown value is an {@linkcode RpcError} with this code.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { ErrorCode, isCode, RpcError } from "glomers";
 *
 * const error: unknown = new RpcError(20, "no such key");
 * assert.ok(isCode(error, ErrorCode.keyDoesNotExist));
 * assert.ok(!isCode(new TypeError("a bug"), ErrorCode.keyDoesNotExist));
 * ```
 */
export function isCode(error: unknown, code: number): boolean {
  return error instanceof RpcError && error.code === code;
}

/** Returns the message of a thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Converts any thrown value to text. An object without a text of its own becomes JSON. */
export function textOf(value: unknown): string {
  try {
    const isPlain = typeof value === "object" && value !== null &&
      (!value.toString || value.toString === Object.prototype.toString);
    return String(isPlain ? JSON.stringify(value) : value);
  } catch {
    return Object.prototype.toString.call(value);
  }
}
