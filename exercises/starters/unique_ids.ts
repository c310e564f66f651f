#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Unique IDs: return an ID that no node has returned before. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function uniqueIds(node: Node): void {
  node.serve("unique-ids", {
    generate() {
      // Return { type: "generate_ok", id }.
      throw new RpcError(
        ErrorCode.notSupported,
        "generate is not implemented yet",
      );
    },
  });
}

if (import.meta.main) await run(uniqueIds);
