#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Kafka-style log exercise: in this starter program, each node keeps its own
 * logs and shares nothing.
 */
import { type Node, run } from "../../lib/maelstrom.ts";

export default function mine(node: Node): void {
  const logs = new Map<string, unknown[]>();

  node.serve("kafka", {
    send({ key, msg }) {
      // Hint: other nodes also assign offsets for this key.
      const log = logs.get(key) ?? [];
      logs.set(key, log);
      return { type: "send_ok", offset: log.push(msg) - 1 };
    },
    poll({ offsets }) {
      const msgs = Object.entries(offsets).map(([key, from]) => {
        const page = logs.get(key)?.slice(from) ?? [];
        return [key, page.map((msg, i) => [from + i, msg])];
      });
      return { type: "poll_ok", msgs: Object.fromEntries(msgs) };
    },
    // Committed offsets are not stored yet.
    commit_offsets: () => ({ type: "commit_offsets_ok" }),
    list_committed_offsets: () => ({
      type: "list_committed_offsets_ok",
      offsets: {},
    }),
  });
}

if (import.meta.main) await run(mine);
