#!/usr/bin/env -S deno run --quiet
/** Gossips with `setInterval` to a peer that `Math.random` chooses. */
import { array, json, message, type Node, run } from "glomers";

const gossip = message("gossip", { values: array(json) });
const seen = new Set<unknown>();

export default function program(node: Node): void {
  node.on(gossip, ({ values }) => values.forEach((value) => seen.add(value)));
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...seen] }),
    broadcast({ message }) {
      seen.add(message);
      return { type: "broadcast_ok" };
    },
  });
  node.onInit(() => {
    setInterval(() => {
      const peer = node.peers[Math.floor(Math.random() * node.peers.length)];
      node.send(peer, gossip({ values: [...seen] }));
    }, 100);
  });
}

if (import.meta.main) await run(program);
