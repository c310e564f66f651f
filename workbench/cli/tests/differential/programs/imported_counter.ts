#!/usr/bin/env -S deno run --quiet
/** Numbers its IDs per node, so they repeat only after a restart. */
import { type Node, run } from "glomers";
import { advance, lastId } from "./ids.ts";

export default function program(node: Node): void {
  node.serve("unique-ids", {
    generate() {
      advance();
      return { type: "generate_ok", id: `${node.id}/${lastId}` };
    },
  });
}

if (import.meta.main) await run(program);
