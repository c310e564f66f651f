/**
 * What must hold of the copies of a log that all nodes apply in one order.
 *
 * @module
 */
import { sameJson } from "../../../checkers/util/json.ts";
import { type Invariant } from "./invariant.ts";

/** A node's copy of a `ReplicatedLog`. */
export interface RevealedLog {
  readonly name: string;
  readonly log: {
    /** How many slots are applied. */
    readonly length: number;
    /** Whether clients are served. */
    readonly isReady: boolean;
  };
  /** What was applied in the last segments, by their index. */
  readonly unsaved: ReadonlyMap<number, readonly unknown[]>;
}

/** What all copies of a log have come to. */
interface Known {
  /** The most slots that any has applied. */
  length: number;
  /** What was applied in each segment, by who was first. */
  readonly segments: Map<number, { by: string; entry: unknown }[]>;
}

interface Copy {
  readonly state: RevealedLog;
  readonly known: Known;
  /** What had been applied anywhere when its node started. */
  readonly owed: number;
  length: number;
  isReady: boolean;
  /** How many entries of each segment were looked at. */
  readonly seen: Map<number, number>;
}

/**
 * A copy only grows, each slot has the same effect on all nodes, and who serves
 * clients knows all that had been applied anywhere when it started.
 */
export class ReplicatedLogInvariant implements Invariant<RevealedLog> {
  readonly #logs = new Map<string, Known>();
  /** By node, which may have several logs. */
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
      Object.assign(copy, { length, isReady });
      copy.known.length = Math.max(copy.known.length, length);
    }
    return undefined;
  }
}

function findForgotten(copy: Copy): string | undefined {
  const { length, isReady } = copy.state.log;
  if (length < copy.length) {
    return `has ${length} slots, and had ${copy.length}`;
  }
  if (!isReady || copy.isReady || length >= copy.owed) return undefined;
  return `is served with ${length} slots, though ${copy.owed} had been ` +
    "applied when the node started";
}

function findChanged(id: string, copy: Copy): string | undefined {
  const { state: { unsaved }, known, seen } = copy;
  for (const [segment, entries] of unsaved) {
    const first = known.segments.getOrInsertComputed(segment, () => []);
    for (let i = seen.get(segment) ?? 0; i < entries.length; i++) {
      const { by, entry } = first[i] ??= { by: id, entry: entries[i] };
      if (sameJson(entry, entries[i])) continue;
      return `has another entry ${i} in segment ${segment} than ${by}`;
    }
    seen.set(segment, entries.length);
  }
  return undefined;
}
