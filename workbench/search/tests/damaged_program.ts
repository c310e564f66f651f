/**
 * A broadcast node that a timer damages after three seconds, as `--bug` selects.
 *
 * @module
 */
import {
  ErrorCode,
  integer,
  message,
  type Node,
  RpcError,
} from "@glomers/maelstrom";

const update = message("update", { value: integer });
const probe = message("probe", {});

export default function damaged(node: Node): void {
  const bug = node.choice("bug", ["none", "expire", "assert", "lock"], "none");
  const values = new Set<number>();
  let ticks = 0;
  let isLocked = false;
  node.every(100, () => {
    ticks++;
    if (isLocked) node.send(node.peers[0], probe({}));
  });
  node.after(3000, () => {
    if (bug === "expire") values.clear();
    isLocked = bug === "lock";
    node.assert(bug !== "assert", () => `failed after ${ticks} ticks`);
  });
  function refuseIfLocked(): void {
    if (isLocked) {
      throw new RpcError(ErrorCode.temporarilyUnavailable, "locked");
    }
  }
  node.on(probe, () => {});
  node.on(update, ({ value }) => void values.add(Number(value)));
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    broadcast(request) {
      refuseIfLocked();
      const value = Number(request.message);
      values.add(value);
      for (const peer of node.peers) node.send(peer, update({ value }));
      return { type: "broadcast_ok" };
    },
    read() {
      refuseIfLocked();
      return { type: "read_ok", messages: [...values] };
    },
  });
}
