/**
 * A TypeScript version of the Go node in go_broadcast. It sends each value to
 * every peer, and retries until the peer acknowledges the value.
 */
import { integer, message, type Node } from "../../../lib/maelstrom.ts";

const value = message("value", { message: integer });
const valueOk = message("value_ok", { message: integer });

export default function broadcast(node: Node): void {
  const values = new Set<number>();
  /** The send time of each unacknowledged value, by peer. */
  const unsent = new Map<string, Map<number, number>>();
  node.onInit(() => {
    for (const peer of node.peers) unsent.set(peer, new Map());
  });
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...values] }),
    broadcast({ message }) {
      const given = Number(message);
      if (!values.has(given)) {
        values.add(given);
        for (const [peer, since] of unsent) {
          since.set(given, node.now());
          node.send(peer, value({ message: given }));
        }
      }
      return { type: "broadcast_ok" };
    },
  });
  node.on(value, ({ message }, { src }) => {
    values.add(message);
    node.send(src, valueOk({ message }));
  });
  node.on(valueOk, ({ message }, { src }) => {
    unsent.get(src)?.delete(message);
  });
  node.every(1000, () => {
    for (const [peer, since] of unsent) {
      for (const [message, at] of since) {
        if (node.now() - at > 1000) node.send(peer, value({ message }));
      }
    }
  });
}
