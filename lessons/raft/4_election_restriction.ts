#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Raft, step 4: a node refuses to vote for a candidate whose log is behind its
 * own. The leader still commits entries of earlier terms by counting replicas.
 */
import { type Node, run, type Timer } from "../../lib/maelstrom.ts";
import {
  appended,
  appendEntries,
  type Position,
  requestVote,
  vote,
} from "./shared/messages.ts";
import {
  type Entry,
  resultOf,
  revealLog,
  serveClients,
} from "./shared/store.ts";

/** The interval between the leader's heartbeats, in ms. */
const HEARTBEAT = 50;
/** The minimum time without a heartbeat before an election, in ms. */
const ELECTION_TIMEOUT = 150;

/** Checks whether a log that ends at `a` is older than one that ends at `b`. */
const isBehind = (a: Position, b: Position): boolean =>
  a.term === b.term ? a.index < b.index : a.term < b.term;

export default function raft(node: Node): void {
  const log: Entry[] = [];
  /** The number of entries that this node considers committed. */
  let commit = 0;
  /** The latest term that this node has seen. */
  let term = 0;
  /** The leader of the current term, if this node knows it. */
  let leader: string | undefined;
  /** The candidate that this node voted for in the current term. */
  let votedFor: string | undefined;
  /** The nodes that voted for this node in the current term. */
  const votes = new Set<string>();
  let electionTimer: Timer | undefined;
  /** For each follower, how many of this leader's entries it has stored. */
  const stored = new Map<string, number>();
  /** The callbacks of the requests that wait for their entries to commit. */
  const waiting = new WeakMap<Entry, () => void>();

  const isLeader = () => leader === node.id;
  const majority = () => Math.floor(node.ids.length / 2) + 1;
  const lastPosition = () => ({
    term: log.at(-1)?.term ?? 0,
    index: log.length,
  });
  revealLog(node, () => ({ log, commit, term, leader, votedFor }));

  node.onInit(() => {
    resetElectionTimer();
    node.every(HEARTBEAT, replicate);
  });

  // Client requests. The other nodes forward theirs to the leader.

  serveClients(node, () => leader, async (command) => {
    const entry = { term, command };
    const index = log.push(entry);
    replicate();
    await new Promise<void>((resolve) => {
      waiting.set(entry, resolve);
      advanceCommit(); // A single node is already a majority.
    });
    return resultOf(log, index);
  });

  /** Commits the entries that a majority of the nodes have stored. */
  function advanceCommit(): void {
    const lengths = [log.length, ...stored.values()].sort((a, b) => b - a);
    const index = lengths[majority() - 1] ?? 0;
    commitUpTo(index);
  }

  function commitUpTo(index: number): void {
    for (const entry of log.slice(commit, index)) waiting.get(entry)?.();
    commit = Math.max(commit, index);
  }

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
    observeTerm(request.term);
    if (request.term < term) { // The reply makes the old leader step down.
      return node.send(src, appended({ term, length: 0 }));
    }
    leader = src;
    resetElectionTimer();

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
    commitUpTo(Math.min(request.commit, length));
    node.send(src, appended({ term, length }));
  });

  node.on(appended, (reply, { src }) => {
    observeTerm(reply.term);
    if (reply.term < term || !isLeader()) return;
    stored.set(src, reply.length);
    advanceCommit();
  });

  // Elections

  /** Moves to a term if it is newer. A leader then becomes a follower. */
  function observeTerm(seen: number): void {
    if (seen <= term) return;
    if (isLeader()) resetElectionTimer();
    term = seen;
    leader = undefined;
    votedFor = undefined;
    votes.clear();
    stored.clear();
  }

  function resetElectionTimer(): void {
    electionTimer?.cancel();
    // A random timeout makes it unlikely that two candidates split the votes.
    const timeout = ELECTION_TIMEOUT * (1 + node.random());
    electionTimer = node.after(timeout, startElection);
  }

  function startElection(): void {
    if (isLeader()) return;
    observeTerm(term + 1);
    resetElectionTimer();
    votedFor = node.id;
    countVote(node.id);
    const last = lastPosition();
    for (const peer of node.peers) node.send(peer, requestVote({ term, last }));
  }

  node.on(requestVote, (request, { src }) => {
    observeTerm(request.term);
    if (request.term < term || votedFor !== undefined) return;
    if (!request.last || isBehind(request.last, lastPosition())) return;
    votedFor = src;
    resetElectionTimer();
    node.send(src, vote({ term }));
  });

  node.on(vote, (reply, { src }) => {
    if (reply.term === term) countVote(src);
  });

  function countVote(voter: string): void {
    votes.add(voter);
    if (isLeader() || votes.size < majority()) return;
    leader = node.id;
    replicate();
  }
}

if (import.meta.main) await run(raft);
