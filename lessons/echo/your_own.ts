#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Echo exercise: this starter program replies with the wrong text. */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function mine(node: Node): void {
  node.serve("echo", {
    echo({ echo }) {
      node.log(`the reply should contain: ${echo}`);
      return { type: "echo_ok", echo: "hello" };
    },
  });
}

if (import.meta.main) await run(mine);
