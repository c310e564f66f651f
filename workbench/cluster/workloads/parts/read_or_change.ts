import {
  type ClientContext,
  type Completion,
  indefinite,
  type RequestShape,
  type WorkloadClient,
} from "../workload.ts";
import { type RpcResult } from "../../network/rpc_client.ts";

/**
 * The read and update requests of a workload, with functions that convert
 * between operations and messages.
 */
interface Requests<R> {
  readonly read: RequestShape<R>;
  /** Extracts the value from the reply to a read. */
  valueOf(reply: R): unknown;
  readonly change: RequestShape;
  /** Builds the fields of an update request from the operation's value. */
  fieldsOf(value: unknown): Record<string, unknown>;
  /**
   * Returns the completion (the outcome recorded in the history) for a request
   * that received no usable reply.
   *
   * @default `indefinite`
   */
  failed?(result: RpcResult<unknown>, isRead: boolean): Completion;
}

/**
 * Creates a client for a workload with one read operation and one update
 * operation.
 */
export function readOrChange<R>(
  { call }: ClientContext,
  { read, valueOf, change, fieldsOf, failed = indefinite }: Requests<R>,
): WorkloadClient {
  return {
    invoke({ f, value }, done) {
      if (f === "read") {
        call(read, {}, (result) =>
          done(
            result.error
              ? failed(result, true)
              : { type: "ok", value: valueOf(result.body) },
          ));
      } else {
        call(
          change,
          fieldsOf(value),
          (result) =>
            done(result.error ? failed(result, false) : { type: "ok", value }),
        );
      }
    },
  };
}
