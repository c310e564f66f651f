#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Grow-only counter: keep one total for the whole cluster. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function counter(node: Node): void {
  // The seq-kv service is available as `node.seqKv`.
  node.serve("g-counter", {
    add(_request) {
      // Return { type: "add_ok" }. The request has a `delta` field.
      throw new RpcError(ErrorCode.notSupported, "add is not implemented yet");
    },
    read() {
      // Return { type: "read_ok", value }.
      throw new RpcError(ErrorCode.notSupported, "read is not implemented yet");
    },
  });
}

if (import.meta.main) await run(counter);
