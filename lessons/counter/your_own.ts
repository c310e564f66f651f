#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Counter exercise: in this starter program, each node counts only the
 * additions from its own clients.
 */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function mine(node: Node): void {
  let sum = 0;

  node.serve("g-counter", {
    add({ delta }) {
      sum += delta;
      // Hint: how can the other nodes count this addition exactly once?
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: sum }),
  });
}

if (import.meta.main) await run(mine);
