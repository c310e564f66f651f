/**
 * Reconstructs one node's log at any time from its recorded changes.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type LogChange, type LogEntry } from "@glomers/cluster";

/** An entry and the change that wrote it. */
export interface Written {
  readonly entry: LogEntry;
  readonly change: LogChange;
}

/** A node's log at one time. */
export interface LogState extends Omit<LogChange, "from" | "entries"> {
  /** The index after the last entry. */
  readonly end: number;
  at(index: number): Written | undefined;
}

export class LogTimeline {
  readonly #changes: LogChange[] = [];
  /** The entries that each index has held, in chronological order. */
  readonly #versions = new Map<number, Written[]>();

  /** Adds a change, which must not be older than the previous change. */
  add(change: LogChange): void {
    this.#changes.push(change);
    for (const [i, entry] of change.entries.entries()) {
      this.#versions.getOrInsert(change.from + i, []).push({ entry, change });
    }
  }

  /** Returns the log, or undefined if the node had not revealed it yet. */
  at(time: number): LogState | undefined {
    const changes = this.#changes;
    const count = countLeading(changes.length, (i) => changes[i].time <= time);
    if (count === 0) return undefined;
    const { from, entries, ...state } = changes[count - 1];
    const end = from + entries.length;
    return {
      ...state,
      end,
      at: (index) =>
        index < state.first || index >= end
          ? undefined
          : this.#versions.get(index)
            ?.findLast(({ change }) => change.time <= time),
    };
  }
}

export const isSameEntry = (a: LogEntry, b: LogEntry): boolean =>
  a.term === b.term && a.text === b.text;
