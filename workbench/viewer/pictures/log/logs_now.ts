/**
 * The logs of a cluster at one moment. Replicated logs and Kafka logs both
 * produce this format.
 *
 * A *position* is a column of the picture. In a replicated log it equals the
 * index. Kafka's offsets may have gaps, so they are mapped to consecutive
 * positions.
 *
 * @module
 */
import { type LogEntry } from "@glomers/cluster";

/**
 * The state of an entry. An entry of a replicated log is `settled` once it is
 * committed, and a Kafka message is `settled` once a client has polled it.
 */
export type EntryState = "settled" | "pending" | "wrong";

export interface ShownEntry extends LogEntry {
  readonly state: EntryState;
}

/** One node's log. */
export interface NodeLog {
  readonly node: string;
  /** The node's role for display, such as `Old leader`. */
  readonly role?: string;
  /** Whether the node is the leader of the latest term that had a leader. */
  readonly isLeader: boolean;
  /** The node's current term. */
  readonly term?: number;
  /** The first position that is not compacted into a snapshot. */
  readonly first: number;
  /** The position after the last entry. */
  readonly end: number;
  at(position: number): ShownEntry | undefined;
}

/** The one problem that the picture points out. */
export interface LogCallout {
  readonly type: "diverged" | "lost" | "conflict" | "duplicate" | "finding";
  readonly node: string;
  readonly position: number;
  readonly title: string;
  readonly text: string;
}

export interface LogsNow {
  readonly unit: "index" | "offset";
  /** The lowest position. */
  readonly start: number;
  /** Returns the index or offset of a position, if the position has one. */
  nameOf(position: number): string | undefined;
  readonly logs: readonly NodeLog[];
  /** The log with which the others are compared, usually the leader's. */
  readonly reference?: NodeLog;
  /** The last committed position. */
  readonly commit?: number;
  readonly callout?: LogCallout;
  /** A statement of what the rows show and where the data comes from. */
  readonly caption: string;
  readonly legend: Readonly<Record<EntryState, string>>;
}

/** The logs of a run, as a function of the time in ms. */
export type LogSource = (time: number) => LogsNow;
