/**
 * The invariants of the logs and committed offsets of `kafka.ts`.
 *
 * @module
 */
import {
  isObject,
  json,
  literal,
  natural,
  string,
  tuple,
} from "@glomers/maelstrom/basics";
import { sameJson } from "@glomers/common";
import { type History } from "@glomers/checkers/history";
import { Checksums } from "../checksums.ts";
import { type Invariant } from "../invariant.ts";
import { MapWatcher } from "../map_watcher.ts";

/**
 * A node's copy of all logs. A program must look up a log in `logs` whenever it
 * changes the log, because only the keys that it has accessed are checked.
 */
export interface RevealedKafka {
  readonly logs: ReadonlyMap<string, readonly unknown[]>;
  readonly committed: ReadonlyMap<string, number>;
  readonly machine: {
    /**
     * The number of slots of the replicated command log that this copy has
     * applied. Two copies at the same position must be identical.
     */
    readonly position: number;
    /** Whether the node is ready to serve clients. */
    readonly isReady: boolean;
  };
}

/** The first message that any node stored at each offset of one key. */
interface FirstMessages {
  readonly messages: unknown[];
  /** The node that stored each message. */
  readonly nodes: string[];
}

interface Copy {
  readonly state: RevealedKafka;
  /**
   * The state of the most recent earlier incarnation of the node that served
   * clients. Once the restarted node is ready, its state is compared with this
   * state to detect lost data.
   */
  before: RevealedKafka | undefined;
  position: number;
  isReady: boolean;
  readonly logWatcher: MapWatcher<string, readonly unknown[]>;
  readonly commitWatcher: MapWatcher<string, number>;
  /** The length of each key's log at the previous check. */
  readonly lengths: Map<string, number>;
  /** The committed offset of each key at the previous check. */
  readonly offsets: Map<string, number>;
  /**
   * The sums of `lengths` and `offsets`. They serve as a checksum for comparing
   * copies at the same position.
   */
  totalLength: number;
  totalOffset: number;
}

/**
 * Checks four properties:
 *
 * - An offset holds the same message on every node.
 * - Copies at the same position are equal.
 * - No log shrinks and no committed offset decreases, even across a restart.
 * - At the end, every acknowledged message and commit is stored on some node.
 */
export class KafkaInvariant implements Invariant<RevealedKafka> {
  readonly #copies = new Map<string, Copy>();
  /**
   * The state that each killed node had when it was last ready, keyed by node
   * ID.
   */
  readonly #before = new Map<string, RevealedKafka>();
  readonly #first = new Map<string, FirstMessages>();
  readonly #checksums = new Checksums();

  revealed(id: string, state: RevealedKafka): void {
    this.#copies.set(id, {
      state,
      before: this.#before.get(id),
      position: 0,
      isReady: false,
      logWatcher: new MapWatcher(state.logs),
      commitWatcher: new MapWatcher(state.committed),
      lengths: new Map(),
      offsets: new Map(),
      totalLength: 0,
      totalOffset: 0,
    });
  }

  killed(id: string): void {
    const copy = this.#copies.get(id);
    if (copy?.isReady) this.#before.set(id, copy.state);
    this.#copies.delete(id);
  }

  check(id: string): string | undefined {
    const copy = this.#copies.get(id);
    if (copy === undefined) return undefined;
    const { state } = copy;
    const { position, isReady } = state.machine;
    if (position === copy.position && isReady === copy.isReady) {
      return undefined;
    }
    copy.position = position;
    copy.isReady = isReady;
    const text = this.#findLogChange(id, copy) ?? findLoweredOffset(copy) ??
      this.#findDivergence(id, copy);
    if (text !== undefined) return `${id} ${text}`;
    if (!isReady || copy.before === undefined) return undefined;
    const lost = findLost(state, copy.before);
    copy.before = undefined;
    return lost && `${id} restarted with ${lost}`;
  }

  #findLogChange(id: string, copy: Copy): string | undefined {
    for (const [key, messages] of copy.logWatcher.take()) {
      const seen = copy.lengths.get(key) ?? 0;
      if (messages.length === seen) continue;
      if (messages.length < seen) {
        return `shortened the log of key ${key} from length ${seen} to ${messages.length}`;
      }
      const first = this.#first.getOrInsertComputed(
        key,
        () => ({ messages: [], nodes: [] }),
      );
      for (let i = seen; i < messages.length; i++) {
        if (i === first.messages.length) {
          first.messages.push(messages[i]);
          first.nodes.push(id);
        } else if (!sameJson(first.messages[i], messages[i])) {
          const by = first.nodes[i];
          return `has a different message than ${by} at offset ${i} of key ${key}`;
        }
      }
      copy.lengths.set(key, messages.length);
      copy.totalLength += messages.length - seen;
    }
    return undefined;
  }

  #findDivergence(id: string, copy: Copy): string | undefined {
    const { position, totalLength, totalOffset } = copy;
    const sums = [totalLength, totalOffset];
    const first = this.#checksums.findConflict(position, id, sums);
    if (first === undefined) return undefined;
    const [firstLength, firstOffset] = first.sums;
    return `differs from ${first.by} after ${position} slots: the total length ` +
      `of its logs is ${totalLength} (${first.by}: ${firstLength}), and the sum of ` +
      `its committed offsets is ${totalOffset} (${first.by}: ${firstOffset})`;
  }

  end(history: History): string | undefined {
    const ready = [...this.#copies.values().map(({ state }) => state)]
      .filter(({ machine }) => machine.isReady);
    // If no node is ready, the data may exist only in the lin-kv service, which
    // this check cannot inspect.
    if (ready.length === 0) return undefined;
    for (const { f, key, offset, message } of acknowledged(history)) {
      const isPresent = ready.some(({ logs, committed }) =>
        f === "send"
          ? sameJson(logs.get(key)?.[offset], message)
          : (committed.get(key) ?? -1) >= offset
      );
      if (isPresent) continue;
      const kind = f === "send" ? "message" : "commit";
      return `the ${kind} at offset ${offset} of key ${key} was ` +
        "acknowledged, but no node has it at the end of the run";
    }
    return undefined;
  }
}

function findLoweredOffset(copy: Copy): string | undefined {
  for (const [key, offset] of copy.commitWatcher.take()) {
    const before = copy.offsets.get(key);
    if (before !== undefined && offset < before) {
      return `lowered the committed offset of key ${key} from ${before} to ${offset}`;
    }
    copy.offsets.set(key, offset);
    copy.totalOffset += offset - (before ?? 0);
  }
  return undefined;
}

/**
 * Describes any state that a node stored before its restart and has since lost.
 */
function findLost(
  { logs, committed }: RevealedKafka,
  before: RevealedKafka,
): string | undefined {
  for (const [key, { length }] of before.logs) {
    const now = logs.get(key)?.length ?? 0;
    if (now < length) {
      return `only ${now} of its ${length} messages for key ${key}`;
    }
  }
  for (const [key, offset] of before.committed) {
    const now = committed.get(key);
    if (now === undefined || now < offset) {
      return `committed offset ${
        now ?? "none"
      } instead of ${offset} for key ${key}`;
    }
  }
  return undefined;
}

interface Acknowledged {
  /**
   * The type of the operation. A `send` appends a message. A `poll` also
   * commits the offset of the last message that it received.
   */
  readonly f: "send" | "poll";
  readonly key: string;
  readonly offset: number;
  readonly message?: unknown;
}

const entry = tuple<[offset: number, message: unknown]>(natural, json);
const sent = tuple(literal("send"), string, entry);

/**
 * Yields the acknowledged sends and commits, ignoring operations of other
 * forms.
 */
function* acknowledged(history: History): Iterable<Acknowledged> {
  for (const op of history) {
    if (op.type !== "ok") continue;
    const { f, value } = op;
    if (!Array.isArray(value)) continue;
    const [first]: unknown[] = value;
    if (f === "send" && sent.test(first)) {
      const [, key, [offset, message]] = first;
      yield { f, key, offset, message };
    }
    if (f !== "poll" || !Array.isArray(first) || !isObject(first[1])) continue;
    for (const [key, page] of Object.entries(first[1])) {
      const last: unknown = Array.isArray(page) ? page.at(-1) : undefined;
      if (entry.test(last)) yield { f, key, offset: last[0] };
    }
  }
}
