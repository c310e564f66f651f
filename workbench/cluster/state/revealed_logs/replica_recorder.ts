/**
 * Records how the keys and values that nodes reveal change during a simulation.
 *
 * @module
 */
import { show } from "@glomers/checkers/findings";
import { messageOf } from "@glomers/maelstrom/basics";
import { type ReplicaRecord } from "./log_records.ts";
import { type Observer } from "../invariants/invariants.ts";
import { type RevealedVersions } from "../invariants/solutions/txn.ts";

/** The limit on the number of recorded values. */
const MAX_VALUES = 200_000;

/** A function that returns the values that changed since its last call. */
type ChangeReader = () => [key: string, value: unknown][];

/** The sums that `counter.ts` reveals, by the node that owns each sum. */
type Sums = ReadonlyMap<string, readonly [version: number, total: unknown]>;

function readerOf(kind: string, state: object): ChangeReader | undefined {
  if (kind === "sums") return sumsReader(state as Sums);
  if (kind === "txn") return versionsReader(state as RevealedVersions);
  return undefined;
}

function sumsReader(sums: Sums): ChangeReader {
  const recorded = new Map<string, unknown>();
  return () => {
    const changed: [string, unknown][] = [];
    for (const [owner, [_version, total]] of sums) {
      if (recorded.get(owner) === total) continue;
      recorded.set(owner, total);
      changed.push([owner, total]);
    }
    return changed;
  };
}

function versionsReader(versions: RevealedVersions): ChangeReader {
  let last = 0;
  return () => {
    const changes = versions.changes();
    const first = changes.findLastIndex(({ change }) => change <= last) + 1;
    last = changes.at(-1)?.change ?? last;
    return changes.slice(first).map(({ key, value }) => [key, value]);
  };
}

/** Keeps a number as it is, and converts any other value to short text. */
const recordable = (value: unknown): number | string =>
  typeof value === "number" ? value : show(value);

/** Reads the changes of each node's replica after every event. */
export class ReplicaRecorder {
  readonly #readers = new Map<string, ChangeReader>();
  /** The nodes that have handled an event since the last check. */
  readonly #active = new Set<string>();
  #size = 0;
  #isStopped = false;

  constructor(
    private readonly now: () => number,
    private readonly onRecord: (record: ReplicaRecord) => void,
  ) {}

  /** Returns an observer that notifies both this recorder and `next`. */
  observe(node: string, next: Observer): Observer {
    return {
      revealed: (kind, state) => {
        next.revealed(kind, state);
        const read = readerOf(kind, state);
        if (read === undefined || this.#isStopped) return;
        this.#readers.set(node, read);
        this.#emit(node, { event: "start", values: [] });
      },
      acted: () => {
        next.acted();
        if (this.#readers.has(node)) this.#active.add(node);
      },
      killed: () => {
        next.killed();
        this.#readers.delete(node);
      },
    };
  }

  /** Records the changes of the last event. Call it after the microtasks. */
  check(): void {
    if (this.#active.size === 0) return;
    for (const node of this.#active) this.#record(node);
    this.#active.clear();
  }

  #record(node: string): void {
    let values: ReplicaRecord["values"];
    try {
      const changes = this.#readers.get(node)?.() ?? [];
      values = changes.map(([key, value]) => [`${key}`, recordable(value)]);
    } catch (error) {
      // End the recording instead of the run, because a run must have the same
      // verdict whether or not it is displayed.
      const reason = `${node} revealed an unreadable state: ${
        messageOf(error)
      }`;
      return this.#stop(node, reason);
    }
    this.#size += values.length;
    if (this.#size > MAX_VALUES) {
      this.#stop(node, "they changed too often to be recorded in full");
    } else if (values.length > 0) {
      this.#emit(node, { event: "change", values });
    }
  }

  #stop(node: string, reason: string): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#readers.clear();
    this.#emit(node, { event: "stop", values: [], reason });
  }

  #emit(node: string, record: Omit<ReplicaRecord, "time" | "replica">): void {
    this.onRecord({ time: this.now(), replica: node, ...record });
  }
}
