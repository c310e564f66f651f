#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Echo, step 2: keeps the text in a variable that all requests share. */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function oneVariable(node: Node): void {
  let text: unknown;

  node.serve("echo", {
    async echo(request) {
      text = request.echo;
      await node.sleep(100); // Simulates a slow lookup.
      return { type: "echo_ok", echo: text };
    },
  });
}

if (import.meta.main) await run(oneVariable);
