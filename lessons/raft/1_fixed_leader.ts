#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Raft, step 1: the first node is always the leader. It appends each request to
 * its log, replies immediately, and copies the log to the followers.
 */
import { type Node, run } from "../../lib/maelstrom.ts";
import { appended, appendEntries } from "./shared/messages.ts";
import {
  type Entry,
  resultOf,
  revealLog,
  serveClients,
} from "./shared/store.ts";

/** The interval between the leader's heartbeats, in ms. */
const HEARTBEAT = 50;

export default function raft(node: Node): void {
  const log: Entry[] = [];
  /** The number of entries that this node considers committed. */
  let commit = 0;
  const term = 1; // The leader never changes, so there is only one term.
  let leader: string | undefined;
  /** For each follower, how many of this leader's entries it has stored. */
  const stored = new Map<string, number>();

  const isLeader = () => leader === node.id;
  revealLog(node, () => ({ log, commit, term, leader }));

  node.onInit(() => {
    leader = node.ids[0];
    node.every(HEARTBEAT, replicate);
  });

  // Client requests. The other nodes forward theirs to the leader.

  serveClients(node, () => leader, (command) => {
    const index = log.push({ term, command });
    commit = index;
    replicate();
    return resultOf(log, index);
  });

  // Replication

  /** Sends each follower the entries that it has not acknowledged. */
  function replicate(): void {
    if (!isLeader()) return;
    for (const peer of node.peers) {
      const start = stored.get(peer) ?? 0;
      const entries = log.slice(start);
      node.send(peer, appendEntries({ term, start, entries, commit }));
    }
  }

  node.on(appendEntries, (request, { src }) => {
    const { start, entries } = request;
    if (start > log.length) { // This node has restarted and lost its log.
      return node.send(src, appended({ term, length: 0 }));
    }
    entries.forEach((entry, i) => {
      // Keep an entry that matches. Otherwise, replace the rest of the log.
      if (log[start + i]?.term === entry.term) return;
      log.splice(start + i, Infinity, entry);
    });
    const length = start + entries.length;
    commit = Math.max(commit, Math.min(request.commit, length));
    node.send(src, appended({ term, length }));
  });

  node.on(appended, (reply, { src }) => {
    stored.set(src, reply.length);
  });
}

if (import.meta.main) await run(raft);
