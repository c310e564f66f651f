#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Linearizable key-value store: behave like a single copy of the data. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function linKv(node: Node): void {
  node.serve("lin-kv", {
    read(_request) {
      // Return { type: "read_ok", value }. The request has a `key` field.
      throw new RpcError(ErrorCode.notSupported, "read is not implemented yet");
    },
    write(_request) {
      // Return { type: "write_ok" }. The request has `key` and `value` fields.
      throw new RpcError(
        ErrorCode.notSupported,
        "write is not implemented yet",
      );
    },
    cas(_request) {
      // Return { type: "cas_ok" }. The request has `key`, `from` and `to`.
      throw new RpcError(ErrorCode.notSupported, "cas is not implemented yet");
    },
  });
}

if (import.meta.main) await run(linKv);
