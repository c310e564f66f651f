import { ErrorCode, message, type Node, RpcError } from "@glomers/maelstrom";

const ping = message("ping", {}, {});

/** Generates IDs without failover, because each one needs the consent of n0. */
export function fixedLeader(node: Node): void {
  let count = 0;
  node.on(ping, () => ({ type: "ping_ok" }));
  node.serve("unique-ids", {
    async generate() {
      if (node.id !== "n0") await node.rpc("n0", ping({}));
      return { type: "generate_ok", id: `${node.id}-${count++}` };
    },
  });
}

/** Generates IDs by itself, but refuses every second request. */
export function halfAvailable(node: Node): void {
  let count = 0;
  node.serve("unique-ids", {
    generate() {
      if (++count % 2 === 0) {
        throw new RpcError(ErrorCode.temporarilyUnavailable, "busy");
      }
      return { type: "generate_ok", id: `${node.id}-${count}` };
    },
  });
}
