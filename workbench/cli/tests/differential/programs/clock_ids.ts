#!/usr/bin/env -S deno run --quiet
/** Uses the current second as an ID. */
import { type Node, run } from "glomers";

export default function program(node: Node): void {
  node.serve("unique-ids", {
    generate: () => ({
      type: "generate_ok",
      id: Math.floor(Date.now() / 1000),
    }),
  });
}

if (import.meta.main) await run(program);
