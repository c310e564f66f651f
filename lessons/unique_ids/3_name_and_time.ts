#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Unique IDs, step 3: combines the node's name with the current time. */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function nameAndTime(node: Node): void {
  let last = 0;

  node.serve("unique-ids", {
    generate() {
      // If this millisecond is already used, take the next unused one.
      last = Math.max(Math.floor(node.now()), last + 1);
      return { type: "generate_ok", id: `${node.id}-${last}` };
    },
  });
}

if (import.meta.main) await run(nameAndTime);
