#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Kafka-style log, step 2: the first node is the leader and keeps all logs. The
 * other nodes forward requests to it and relay its replies.
 */
import { type Node, run, workloads } from "../../lib/maelstrom.ts";

const { send, poll, commit_offsets, list_committed_offsets } = workloads.kafka;

export default function kafka(node: Node): void {
  const logs = new Map<string, unknown[]>();
  const committed = new Map<string, number>();

  const isLeader = () => node.id === node.ids[0];
  const leader = () => node.ids[0];

  node.serve("kafka", {
    send({ key, msg }) {
      if (!isLeader()) return node.rpc(leader(), send({ key, msg }));
      const log = logs.get(key) ?? [];
      logs.set(key, log);
      return { type: "send_ok", offset: log.push(msg) - 1 };
    },
    poll({ offsets }) {
      if (!isLeader()) return node.rpc(leader(), poll({ offsets }));
      const msgs = Object.entries(offsets).flatMap(([key, from]) => {
        const page = logs.get(key)?.slice(from); // The log may not exist yet.
        return page ? [[key, page.map((msg, i) => [from + i, msg])]] : [];
      });
      return { type: "poll_ok", msgs: Object.fromEntries(msgs) };
    },
    commit_offsets({ offsets }) {
      if (!isLeader()) return node.rpc(leader(), commit_offsets({ offsets }));
      for (const [key, offset] of Object.entries(offsets)) {
        // A slow client must not move the committed offset backward.
        committed.set(key, Math.max(offset, committed.get(key) ?? 0));
      }
      return { type: "commit_offsets_ok" };
    },
    list_committed_offsets({ keys }) {
      if (!isLeader()) {
        return node.rpc(leader(), list_committed_offsets({ keys }));
      }
      const known = committed.entries().filter(([key]) => keys.includes(key));
      const offsets = Object.fromEntries(known);
      return { type: "list_committed_offsets_ok", offsets };
    },
  });
}

if (import.meta.main) await run(kafka);
