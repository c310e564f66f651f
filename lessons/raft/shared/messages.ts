/**
 * The messages that the nodes of the Raft lesson exchange. Every message
 * carries the sender's term.
 *
 * @module
 */
import {
  array,
  message,
  natural,
  object,
  type Of,
  optional,
} from "../../../lib/maelstrom.ts";
import { entry } from "./store.ts";

/**
 * The leader's entries that follow the first `start` entries, and its commit
 * index. A message without entries is a heartbeat.
 */
export const appendEntries = message("append_entries", {
  term: natural,
  start: natural,
  entries: array(entry),
  commit: natural,
});

/** A follower's reply that it has the leader's first `length` entries. */
export const appended = message("appended", { term: natural, length: natural });

/** The term and the index of a log entry. The first entry has index 1. */
const position = object({ term: natural, index: natural });
export type Position = Of<typeof position>;

/** A candidate's request for a vote. */
export const requestVote = message("request_vote", {
  term: natural,
  /** The position of the candidate's last entry, from step 4 on. */
  last: optional(position),
});

/** A vote for the receiver. A node that refuses to vote does not reply. */
export const vote = message("vote", { term: natural });
