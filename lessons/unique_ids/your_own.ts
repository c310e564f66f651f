#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Unique IDs exercise: this starter program always returns the same ID. */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function mine(node: Node): void {
  node.serve("unique-ids", {
    // Hint: what distinguishes this node from every other node?
    generate: () => ({ type: "generate_ok", id: "an id" }),
  });
}

if (import.meta.main) await run(mine);
