#!/usr/bin/env -S deno run --quiet
/** Waits for a moment, and then answers with a random UUID. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Node, run } from "glomers";

export default function program(node: Node): void {
  node.serve("unique-ids", {
    async generate() {
      await sleep(Math.random() * 10);
      return { type: "generate_ok", id: crypto.randomUUID() };
    },
  });
}

if (import.meta.main) await run(program);
