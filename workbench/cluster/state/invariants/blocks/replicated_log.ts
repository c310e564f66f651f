/**
 * The invariants of a log that all nodes apply in the same order.
 *
 * @module
 */
import { packJson } from "@glomers/checkers/util";
import { sameJson } from "@glomers/common";
import { type Invariant } from "../invariant.ts";

/** A node's copy of a `ReplicatedLog`. */
export interface RevealedLog {
  readonly name: string;
  readonly log: {
    /** The number of slots (log positions) that the node has applied. */
    readonly length: number;
    /** Whether the node is ready to serve clients. */
    readonly isReady: boolean;
  };
  /**
   * The applied entries of the unfinished segment (a range of consecutive
   * slots), keyed by segment index.
   */
  readonly unsaved: ReadonlyMap<number, readonly unknown[]>;
}

/** An entry, with the ID of the first node that applied it. */
type FirstEntry = readonly [by: string, entry: unknown];

/**
 * The number of recent segments whose entries are kept as objects. Nodes rarely
 * apply an older segment, so it is stored as text to save memory.
 */
const UNPACKED_SEGMENTS = 16;

/** The combined state of all copies of a log. */
interface Known {
  /** The highest number of slots that any copy has applied. */
  length: number;
  /** The entries of each segment, or their JSON text. */
  readonly segments: Map<number, FirstEntry[] | string>;
}

interface Copy {
  readonly state: RevealedLog;
  readonly known: Known;
  /**
   * The highest number of slots that any copy had applied when this node
   * started.
   */
  readonly owed: number;
  length: number;
  isReady: boolean;
  /** The number of entries of each segment that have been checked. */
  readonly seen: Map<number, number>;
}

/**
 * Checks that a node's copy of the log only grows, and that each slot has the
 * same effect on all nodes. Also checks that a newly started node does not
 * serve clients until it has caught up with every slot that any node had
 * applied before the start.
 */
export class ReplicatedLogInvariant implements Invariant<RevealedLog> {
  readonly #logs = new Map<string, Known>();
  /**
   * The log copies of each node, keyed by node ID. A node may use several logs.
   */
  readonly #copies = new Map<string, Copy[]>();

  revealed(id: string, state: RevealedLog): void {
    const known = this.#logs.getOrInsertComputed(
      state.name,
      () => ({ length: 0, segments: new Map() }),
    );
    this.#copies.getOrInsertComputed(id, () => []).push({
      state,
      known,
      owed: known.length,
      length: 0,
      isReady: false,
      seen: new Map(),
    });
  }

  killed(id: string): void {
    this.#copies.delete(id);
  }

  check(id: string): string | undefined {
    for (const copy of this.#copies.get(id) ?? []) {
      const { length, isReady } = copy.state.log;
      if (length === copy.length && isReady === copy.isReady) continue;
      const text = findChanged(id, copy) ?? findForgotten(copy);
      if (text !== undefined) return `${id}: log ${copy.state.name} ${text}`;
      copy.length = length;
      copy.isReady = isReady;
      copy.known.length = Math.max(copy.known.length, length);
    }
    return undefined;
  }
}

function findForgotten(copy: Copy): string | undefined {
  const { length, isReady } = copy.state.log;
  if (length < copy.length) {
    return `shrank from ${copy.length} slots to ${length}`;
  }
  if (!isReady || copy.isReady || length >= copy.owed) return undefined;
  return `serves clients with ${length} slots, although ${copy.owed} had been ` +
    "applied when the node started";
}

function findChanged(id: string, copy: Copy): string | undefined {
  const { state: { unsaved }, known, seen } = copy;
  for (const [segment, entries] of unsaved) {
    const checked = seen.get(segment) ?? 0;
    if (checked === entries.length) continue;
    const first = entriesOf(known, segment);
    for (let i = checked; i < entries.length; i++) {
      const [by, entry] = first[i] ??= [id, entries[i]];
      if (sameJson(entry, entries[i])) continue;
      return `differs from that of ${by} at entry ${i} of segment ${segment}`;
    }
    seen.set(segment, entries.length);
  }
  return undefined;
}

/** Returns the known entries of a segment, as a list that may be extended. */
function entriesOf({ segments }: Known, segment: number): FirstEntry[] {
  const stored = segments.get(segment);
  if (Array.isArray(stored)) return stored;
  const entries: FirstEntry[] = stored === undefined ? [] : JSON.parse(stored);
  segments.set(segment, entries);
  const oldSegment = segment - UNPACKED_SEGMENTS;
  const old = segments.get(oldSegment);
  if (Array.isArray(old)) segments.set(oldSegment, packJson(old) ?? old);
  return entries;
}
