#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Broadcast exercise: this starter program never sends values to its peers. */
import { json, message, type Node, run } from "../../lib/maelstrom.ts";

/** A message between nodes. Send it with `node.send(peer, news({ value }))`. */
const news = message("news", { value: json });

export default function mine(node: Node): void {
  const values = new Set<unknown>();

  node.on(news, ({ value }): void => {
    values.add(value);
  });

  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...values] }),
    broadcast({ message }) {
      values.add(message);
      // Hint: the other nodes, listed in `node.peers`, need this value too.
      return { type: "broadcast_ok" };
    },
  });
}

if (import.meta.main) await run(mine);
