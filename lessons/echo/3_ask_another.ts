#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Echo, step 3: forwards each request to a random peer. */
import { json, message, type Node, run } from "../../lib/maelstrom.ts";

/** A request between nodes. Its reply, `ask_ok`, carries the same text. */
const ask = message("ask", { text: json }, { text: json });

export default function askAnother(node: Node): void {
  node.on(ask, ({ text }) => ({ type: "ask_ok", text }));

  node.serve("echo", {
    async echo({ echo }) {
      const other = node.pick(node.peers);
      const { text } = await node.rpc(other, ask({ text: echo }));
      return { type: "echo_ok", echo: text };
    },
  });
}

if (import.meta.main) await run(askAnother);
