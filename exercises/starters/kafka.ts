#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Kafka-style log: store append-only logs and committed offsets. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function kafka(node: Node): void {
  // The lin-kv service is available as `node.linKv`.
  node.serve("kafka", {
    send(_request) {
      // Return { type: "send_ok", offset }. The request has `key` and `msg`.
      throw new RpcError(ErrorCode.notSupported, "send is not implemented yet");
    },
    poll(_request) {
      // Return { type: "poll_ok", msgs }. The request has `offsets`.
      throw new RpcError(ErrorCode.notSupported, "poll is not implemented yet");
    },
    commit_offsets(_request) {
      // Return { type: "commit_offsets_ok" }. The request has `offsets`.
      throw new RpcError(
        ErrorCode.notSupported,
        "commit_offsets is not implemented yet",
      );
    },
    list_committed_offsets(_request) {
      // Return { type: "list_committed_offsets_ok", offsets }.
      // The request has `keys`.
      throw new RpcError(
        ErrorCode.notSupported,
        "list_committed_offsets is not implemented yet",
      );
    },
  });
}

if (import.meta.main) await run(kafka);
