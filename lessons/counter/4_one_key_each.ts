#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Counter, step 4: each node stores its own total under a key that no other
 * node writes. The counter is the sum of these totals, which makes it a
 * G-counter (Shapiro et al., "Conflict-free replicated data types", 2011).
 */
import { integer, type Node, run } from "../../lib/maelstrom.ts";

export default function counter(node: Node): void {
  const retry = { retry: true };
  /** The sum of the additions that this node has handled. */
  let total = 0;

  const sync = () => node.seqKv.write(`sync/${node.id}`, node.random(), retry);
  const fetch = (id: string) => node.seqKv.readOr(id, 0, integer, retry);

  // After a restart, resume from the stored total.
  node.onInit(async () => {
    await sync();
    total = await fetch(node.id);
  });

  node.serve("g-counter", {
    async add({ delta }) {
      total += delta;
      await node.seqKv.write(node.id, total, retry);
      return { type: "add_ok" };
    },
    async read() {
      await sync();
      const sums = await Promise.all(node.ids.map(fetch));
      return { type: "read_ok", value: sums.reduce((a, b) => a + b, 0) };
    },
  });
}

if (import.meta.main) await run(counter);
