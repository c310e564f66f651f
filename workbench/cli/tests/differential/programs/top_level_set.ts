#!/usr/bin/env -S deno run --quiet
/** Keeps its values in a top-level variable, and never sends them to a peer. */
import { type Node, run } from "glomers";

const seen = new Set<number>();

export default function program(node: Node): void {
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...seen] }),
    broadcast({ message }) {
      seen.add(Number(message));
      return { type: "broadcast_ok" };
    },
  });
}

if (import.meta.main) await run(program);
