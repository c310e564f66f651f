/**
 * Generates unique IDs for ten seconds and then rejects every request, which
 * violates liveness but not safety.
 */
import { ErrorCode, type Node, RpcError } from "../../../lib/maelstrom.ts";

export default function tired(node: Node): void {
  node.serve("unique-ids", {
    generate() {
      if (node.now() < 10_000) {
        return { type: "generate_ok", id: node.random() };
      }
      throw new RpcError(ErrorCode.temporarilyUnavailable, "not now");
    },
  });
}
