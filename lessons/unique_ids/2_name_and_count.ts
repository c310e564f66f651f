#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Unique IDs, step 2: combines the node's name with a counter. */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function nameAndCount(node: Node): void {
  let last = 0;

  node.serve("unique-ids", {
    generate: () => ({ type: "generate_ok", id: `${node.id}-${++last}` }),
  });
}

if (import.meta.main) await run(nameAndCount);
