#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Echo: reply to each request with the text that it contains. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function echo(node: Node): void {
  node.serve("echo", {
    echo(_request) {
      // Return { type: "echo_ok", echo }. The request has an `echo` field.
      throw new RpcError(ErrorCode.notSupported, "echo is not implemented yet");
    },
  });
}

if (import.meta.main) await run(echo);
