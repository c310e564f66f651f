/**
 * Records how the logs that nodes reveal change during a simulation.
 *
 * @module
 */
import { messageOf } from "@glomers/maelstrom/basics";
import {
  type LogChange,
  type LogEntry,
  type LogRecord,
} from "./log_records.ts";
import { type Observer } from "../invariants/invariants.ts";
import { type RevealedEntry } from "./entries.ts";
import { type LogReader, type LogView, readerOf } from "./views.ts";

/** The limit on the number of changes plus the number of entries in them. */
const MAX_SIZE = 400_000;

/** A log as of its last record. */
interface Copy {
  readonly change: LogChange;
  /** The entries, starting at index `change.first`. */
  readonly entries: CopiedEntry[];
}

interface CopiedEntry {
  readonly revealed: RevealedEntry;
  readonly described: LogEntry;
}

/** The logs of one incarnation of a node. */
interface Source {
  readonly read: LogReader;
  readonly copies: Map<string | undefined, Copy>;
}

/** Compares each node's logs with their last record after every event. */
export class LogRecorder {
  readonly #sources = new Map<string, Source>();
  /**
   * The nodes that have handled an event since the last check. There is rarely
   * more than one, so a list is cheaper than a set.
   */
  #active: string[] = [];
  #size = 0;
  #isStopped = false;

  constructor(
    private readonly now: () => number,
    private readonly onRecord: (record: LogRecord) => void,
    private readonly maxSize = MAX_SIZE,
  ) {}

  /** Returns an observer that notifies both this recorder and `next`. */
  observe(node: string, next: Observer): Observer {
    return {
      revealed: (kind, state) => {
        next.revealed(kind, state);
        this.#guarded(node, () => this.#register(node, kind, state));
      },
      acted: () => {
        next.acted();
        this.#activate(node);
      },
      killed: () => {
        next.killed();
        this.#active = this.#active.filter((other) => other !== node);
      },
    };
  }

  /** Records the changes of the last event. Call it after the microtasks. */
  check(): void {
    if (this.#active.length === 0) return;
    for (const node of this.#active) {
      const source = this.#sources.get(node);
      if (source === undefined) continue;
      this.#guarded(node, () => {
        for (const view of source.read()) this.#compare(node, source, view);
      });
    }
    this.#active = [];
  }

  #activate(node: string): void {
    if (this.#isStopped || this.#active.includes(node)) return;
    this.#active.push(node);
  }

  #register(node: string, kind: string, state: object): void {
    const read = readerOf(kind, state);
    if (read === undefined) return;
    // A restarted node reveals a key only after it has recovered that key's
    // log, so its earlier logs must be cleared explicitly.
    for (const key of this.#sources.get(node)?.copies.keys() ?? []) {
      if (key === undefined) continue;
      this.#emit({
        time: this.now(),
        node,
        key,
        first: 0,
        from: 0,
        entries: [],
      });
    }
    if (this.#isStopped) return;
    this.#sources.set(node, { read, copies: new Map() });
    this.#activate(node);
  }

  /**
   * Runs an action that reads a program's state. An error ends the recording
   * instead of the run, because a run must have the same verdict whether or not
   * it is displayed.
   */
  #guarded(node: string, action: () => void): void {
    if (this.#isStopped) return;
    try {
      action();
    } catch (error) {
      this.#stop(`${node} revealed an unreadable log: ${messageOf(error)}`);
    }
  }

  #compare(node: string, { copies }: Source, view: LogView): void {
    const { key, first, end, commit, term, role } = view;
    const copy = copies.get(key);
    const before = copy?.change;
    const entries = copy?.entries ?? [];
    const compacted = first - (before?.first ?? first);
    entries.splice(0, compacted < 0 ? entries.length : compacted);
    const kept = countUnchanged(entries, view);
    const isUnchanged = before !== undefined && compacted === 0 &&
      kept === entries.length && first + kept === end &&
      before.commit === commit && before.term === term && before.role === role;
    if (isUnchanged) return;
    entries.length = kept;
    for (let index = first + kept; index < end; index++) {
      const revealed = view.at(index);
      entries.push({ revealed, described: view.describe(revealed) });
    }
    const change: LogChange = {
      time: this.now(),
      node,
      key,
      first,
      from: first + kept,
      entries: entries.slice(kept).map(({ described }) => described),
      commit,
      term,
      role,
    };
    copies.set(key, { change, entries });
    this.#emit(change);
  }

  #emit(change: LogChange): void {
    if (this.#isStopped) return;
    this.#size += 1 + change.entries.length;
    if (this.#size <= this.maxSize) this.onRecord(change);
    else this.#stop("they changed too often to be recorded in full");
  }

  #stop(reason: string): void {
    this.#isStopped = true;
    this.#sources.clear();
    this.onRecord({ time: this.now(), stopped: reason });
  }
}

/** Returns the length of the prefix that a log shares with its copy. */
function countUnchanged(copy: readonly CopiedEntry[], view: LogView): number {
  const isSame = (position: number): boolean => {
    const { revealed, described } = copy[position];
    const current = view.at(view.first + position);
    if (current.term !== revealed.term) return false;
    return current.command === revealed.command ||
      view.describe(current).text === described.text;
  };
  const length = Math.min(copy.length, view.end - view.first);
  let count = view.changesOnlyAtEnd ? length : 0;
  if (view.changesOnlyAtEnd) {
    while (count > 0 && !isSame(count - 1)) count--;
  } else {
    while (count < length && isSame(count)) count++;
  }
  return count;
}
