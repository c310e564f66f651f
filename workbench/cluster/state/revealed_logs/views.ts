/**
 * Reads the kinds of revealed state that contain logs, and presents them in one
 * form.
 *
 * @module
 */
import {
  isObject,
  natural,
  type Shape,
  string,
} from "@glomers/maelstrom/basics";
import { type Raft } from "@glomers/maelstrom";
import { type LogEntry } from "./log_records.ts";
import { type RevealedKafka } from "../invariants/solutions/kafka.ts";
import { MapWatcher } from "../invariants/map_watcher.ts";
import {
  describeCommand,
  describeMessage,
  type RevealedEntry,
} from "./entries.ts";

/** The current state of one log of a node. */
export interface LogView {
  readonly key?: string;
  /** The index of the first entry that is not compacted. */
  readonly first: number;
  /** The index after the last entry. */
  readonly end: number;
  readonly commit?: number;
  readonly term?: number;
  readonly role?: string;
  /**
   * Whether an unchanged entry implies that all earlier entries are unchanged.
   * If so, changes are found by comparing only the end of the log.
   */
  readonly changesOnlyAtEnd: boolean;
  at(index: number): RevealedEntry;
  describe(entry: RevealedEntry): LogEntry;
}

/** A function that returns the logs of a node that may have changed. */
export type LogReader = () => Iterable<LogView>;

/**
 * Returns a reader for the state that a program passed to `node.reveal`, or
 * undefined if that kind of state contains no log.
 */
export function readerOf(kind: string, state: object): LogReader | undefined {
  if (kind === "log") return () => [plainView(state)];
  if (kind === "raft") return () => [raftView(state as Raft<unknown, unknown>)];
  if (kind === "kafka") return kafkaReader(state as RevealedKafka);
  return undefined;
}

/** @throws {TypeError} if the state does not have the documented shape */
function plainView(state: object): LogView {
  const fields = state as Readonly<Record<string, unknown>>;
  const { entries } = fields;
  if (!Array.isArray(entries)) throw new TypeError("entries must be an array");
  const first = checked("first", fields.first, natural) ?? 1;
  return {
    first,
    end: first + entries.length,
    commit: checked("commit", fields.commit, natural),
    term: checked("term", fields.term, natural),
    role: checked("role", fields.role, string),
    changesOnlyAtEnd: false,
    at(index) {
      const entry: unknown = entries[index - first];
      if (!isObject(entry)) {
        throw new TypeError(`the entry at index ${index} must be an object`);
      }
      const term = checked("an entry's term", entry.term, natural);
      return { term, command: entry.command };
    },
    describe: describeCommand,
  };
}

function checked<T>(
  name: string,
  value: unknown,
  shape: Shape<T>,
): T | undefined {
  if (value === undefined || shape.test(value)) return value;
  throw new TypeError(`${name} must be ${shape.expected}`);
}

function raftView({ log, commit, role }: Raft<unknown, unknown>): LogView {
  return {
    first: log.after[0] + 1,
    end: log.last[0] + 1,
    commit,
    term: log.term,
    role,
    changesOnlyAtEnd: true,
    at: (index) => log.at(index) ?? {},
    describe: describeCommand,
  };
}

function kafkaReader({ logs, machine }: RevealedKafka): LogReader {
  const watcher = new MapWatcher(logs);
  let position: number | undefined;
  return function* () {
    // The logs change only when the state machine applies a slot.
    if (machine.position === position) return;
    position = machine.position;
    for (const [key, messages] of watcher.take()) {
      yield {
        key,
        first: 0,
        end: messages.length,
        changesOnlyAtEnd: true,
        at: (offset) => ({ command: messages[offset] }),
        describe: describeMessage,
      };
    }
  };
}
