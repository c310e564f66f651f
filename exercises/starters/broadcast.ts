#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Broadcast: deliver every value to every node. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function broadcast(node: Node): void {
  node.serve("broadcast", {
    topology(_request) {
      // The request's `topology` suggests neighbors, which you may ignore.
      return { type: "topology_ok" };
    },
    broadcast(_request) {
      // Return { type: "broadcast_ok" }. The request has a `message` field.
      throw new RpcError(
        ErrorCode.notSupported,
        "broadcast is not implemented yet",
      );
    },
    read() {
      // Return { type: "read_ok", messages }.
      throw new RpcError(ErrorCode.notSupported, "read is not implemented yet");
    },
  });
}

if (import.meta.main) await run(broadcast);
