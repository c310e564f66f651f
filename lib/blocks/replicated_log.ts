/**
 * State machine replication with a log that every node applies in the same
 * order.
 *
 * @module
 */
import { type Node } from "../node/node.ts";
import { type Timer } from "../node/runtime.ts";
import { type Shape, string, tuple } from "../protocol/shapes.ts";
import { LogPolling } from "./log_polling.ts";
import { SlotLog } from "./slots.ts";

/** The options of {@linkcode ReplicatedLog}, which define its entries. */
export interface ReplicatedLogOptions<T> {
  /** The shape of an entry. Invalid entries in the store are skipped. */
  readonly shape: Shape<T>;
  /**
   * Applies an entry to this node's state and returns the part of the entry
   * that had an effect. Anything that duplicates an earlier entry must be left
   * out of the result.
   */
  readonly apply: (entry: T) => T;
  /** Merges entries into one that has the same effect. */
  readonly merge: (entries: readonly T[]) => T;
  /**
   * Called with each valid entry that this node had to read from lin-kv after
   * startup because no peer had reported the entry in a message. The node's
   * peers may have missed the same entry.
   */
  readonly onRead?: (slot: number, entry: T) => void;
  /**
   * Called at least once a second while no new slot arrives, with the number of
   * applied slots. Returns whether the node should poll lin-kv for more.
   *
   * @param pollTime the duration of the faster of the last two polls, in ms
   * @default the node always polls
   */
  readonly onIdle?: (length: number, pollTime: number) => boolean;
}

/**
 * The value of a slot. The first element identifies the proposing node's
 * incarnation, so that a node can recognize its own proposal.
 */
type Chosen<T> = [proposal: string, entry: T];

/**
 * The number of slots that are merged into one segment, to speed up restarts.
 */
const SEGMENT_SLOTS = 128;
/** The maximum number of slots that can follow the last stored segment. */
const MAX_BACKLOG = 2 * SEGMENT_SLOTS;
/**
 * The minimum time that a node waits for a missing slot to arrive in a message
 * before reading it from lin-kv, in ms.
 */
const REORDERING = 100;

/**
 * A log in lin-kv whose entries all nodes apply in the same order, so that they
 * reach the same state (Schneider, "Implementing Fault-Tolerant Services Using
 * the State Machine Approach", 1990). The first write to a slot permanently
 * *chooses* its entry (see {@linkcode SlotLog}). As in Multi-Paxos, nodes
 * *propose* entries and *learn* which ones were chosen. They learn from their
 * own proposals and from other nodes' messages. They fall back to reading
 * lin-kv when a slot is missing or when no new slot has arrived for 750 ms.
 *
 * To save a restarted node requests, every 128 slots are merged and stored
 * again as a *segment*. Segment `i` is stored before any node writes the first
 * slot of segment `i + 2`. A restarted node reads the segments first, and then
 * the remaining slots. Client requests wait until it has applied the whole log.
 *
 * @example
 * ```ts
 * import { integer, type Node, ReplicatedLog, run } from "glomers";
 *
 * function counter(node: Node): void {
 *   let sum = 0;
 *   const log = new ReplicatedLog(node, "adds", {
 *     shape: integer,
 *     apply(delta) {
 *       sum += delta;
 *       return delta;
 *     },
 *     merge: (deltas) => deltas.reduce((a, b) => a + b, 0),
 *   });
 *   node.serve("g-counter", {
 *     async add({ delta }) {
 *       while (!(await log.propose(delta)).isChosen);
 *       return { type: "add_ok" };
 *     },
 *     read: () => ({ type: "read_ok", value: sum }),
 *   });
 * }
 *
 * if (import.meta.main) await run(counter);
 * ```
 */
export class ReplicatedLog<T extends NonNullable<unknown>> {
  readonly #node: Node;
  readonly #options: ReplicatedLogOptions<T>;
  readonly #slots: SlotLog<Chosen<T>, null>;
  readonly #segments: SlotLog<T, null>;
  /** Decides when and how far to read. Safety does not depend on it. */
  readonly #polling: LogPolling;

  /** The next slot to apply. */
  #next = 0;
  /**
   * The applied entries of each segment that may not be durable yet, keyed by
   * segment number.
   */
  readonly #unsaved = new Map<number, T[]>();
  /**
   * The slots that are waiting for an earlier slot before they can be applied.
   */
  readonly #early = new Map<number, T | null>();

  /**
   * The index that follows the last slot for which this node has proposed an
   * entry.
   */
  #unproposed = 0;
  /** Settles when all proposals so far have completed. */
  #lastProposal: Promise<unknown> = Promise.resolve();
  /**
   * Resolves when segment `i - 1` is durable, where `i` is the segment of the
   * last proposal.
   */
  #saving: Promise<void> = Promise.resolve();
  /**
   * Resolves when segment `i - 2` is durable. Proposals wait for this promise.
   */
  #saved: Promise<void> = Promise.resolve();

  #recovery: Promise<void> | undefined;
  /** Whether all segments have been read. Slots can be applied only then. */
  #isApplying = false;
  #isReady = false;
  #gapTimer: Timer | undefined;
  /** The most recently started read of segments or slots. */
  #reading: Promise<void> | undefined;
  /** The read that is queued behind `#reading`, if any. */
  #nextReading: Promise<void> | undefined;

  /**
   * Creates a node's copy of a log. Call this in the program function.
   *
   * @param name the key prefix. Slot `i` has the key `name/i`, and segment `i`
   * has the key `name/segment/i`.
   */
  constructor(node: Node, name: string, options: ReplicatedLogOptions<T>) {
    const { shape } = options;
    this.#node = node;
    this.#options = options;
    const slot = tuple<Chosen<T>>(string, shape);
    this.#slots = new SlotLog(node.linKv, name, slot, null);
    this.#segments = new SlotLog(node.linKv, `${name}/segment`, shape, null);
    this.#polling = new LogPolling(node, {
      length: () => this.#next,
      readMissing: (end) => this.#readMissing(end),
      catchUp: () => this.catchUp(),
      onIdle: options.onIdle ?? (() => true),
    });
    node.reveal("replicated-log", { name, log: this, unsaved: this.#unsaved });
    node.onInit(() => {
      this.#recovery = this.#recover()
        .finally(() => this.#recovery = undefined);
      node.holdRequests(this.#recovery);
    });
  }

  /** The number of slots that this node has applied. */
  get length(): number {
    return this.#next;
  }

  /**
   * Whether the node has applied every entry that was in the log when it
   * started.
   */
  get isReady(): boolean {
    return this.#isReady;
  }

  /**
   * Proposes an entry for the next slot that this node believes to be free.
   * Several proposals may run concurrently, and they complete in order.
   *
   * @returns the slot, and whether this entry was chosen for it. When the
   * promise resolves, that slot and all earlier slots have been applied.
   *
   * @example
   * ```ts
   * import { type ReplicatedLog } from "glomers";
   *
   * export async function add(log: ReplicatedLog<number>): Promise<void> {
   *   while (!(await log.propose(5)).isChosen) await log.catchUp();
   * }
   * ```
   */
  async propose(entry: T): Promise<{ slot: number; isChosen: boolean }> {
    if (this.#recovery) await this.#recovery;
    const slot = Math.max(this.#unproposed, this.#next);
    this.#unproposed = slot + 1;
    const before = this.#lastProposal;
    if (slot % SEGMENT_SLOTS === 0) {
      this.#saved = this.#saving.then(() => this.#save(slot - SEGMENT_SLOTS));
      this.#saving = before.then(() => this.#save(slot));
    }
    const saved = this.#saved;
    const choose = async () => {
      await saved;
      // The incarnation identifies the proposal, because an incarnation makes
      // at most one proposal per slot.
      const name = this.#node.incarnation;
      const chosen = await this.#slots.claim(slot, [name, entry]);
      await before;
      const isChosen = chosen !== null && chosen[0] === name;
      if (isChosen) this.#learnLatest(slot, chosen[1]);
      else this.#learnFromStore(slot, chosen);
      return { slot, isChosen };
    };
    const proposal = choose();
    this.#lastProposal = proposal;
    return await proposal;
  }

  /**
   * @internal Writes an entry so far ahead that even a busy writer has not taken
   * the slot yet. The entry is applied only if the log grows up to it.
   */
  async writeAhead(entry: T): Promise<void> {
    const start = this.#next;
    // A call that is too far ahead waits long for the writer, so the lead starts
    // small and grows with the log.
    for (let lead = 1;; lead *= 2) {
      const growth = this.#next - start;
      let slot = Math.max(this.#next, this.#unproposed) +
        Math.max(growth, lead);
      // The writer of a segment's first slot has to save earlier segments.
      if (slot % SEGMENT_SLOTS === 0) slot++;
      if (await this.#slots.writeIfEmpty(slot, ["", entry])) return;
    }
  }

  /**
   * Records the entry that was chosen for a slot, as reported by another node.
   * The entry is applied once all earlier slots are known. The node reads any
   * missing slots from lin-kv.
   *
   * @example
   * ```ts
   * import { type ReplicatedLog } from "glomers";
   *
   * export function onReport(log: ReplicatedLog<number>): void {
   *   log.learn(1, 7); // If slot 0 is missing, the log will read it.
   * }
   * ```
   */
  learn(slot: number, entry: T): void {
    this.#polling.onReport();
    this.#learnLatest(slot, entry);
    if (!this.#isApplying || this.#early.size === 0) return;
    // On a slow network, the missing message is likely to arrive before the
    // reply to a read would.
    const wait = Math.max(REORDERING, this.#node.linKv.usualDelay / 2);
    this.#gapTimer ??= this.#node.after(wait, async () => {
      await Promise.allSettled([this.#reading]); // That read may fill the gaps.
      if (this.#early.size > 0) await this.#fillGaps();
      this.#gapTimer = undefined;
    });
  }

  #learn(slot: number, chosen: T | null): void {
    if (slot < this.#next) return;
    this.#early.set(slot, chosen);
    if (this.#isApplying) this.#applyInOrder();
  }

  /** Learns a slot that has just been written, which postpones the next poll. */
  #learnLatest(slot: number, entry: T): void {
    const before = this.#next;
    this.#learn(slot, entry);
    this.#polling.onLatestSlot({ hasGrown: this.#next > before });
  }

  #learnFromStore(slot: number, chosen: Chosen<T> | null): void {
    if (chosen !== null) this.#options.onRead?.(slot, chosen[1]);
    this.#learn(slot, chosen && chosen[1]);
  }

  #applyInOrder(): void {
    for (let entry; (entry = this.#early.get(this.#next)) !== undefined;) {
      this.#early.delete(this.#next);
      const segment = Math.floor(this.#next / SEGMENT_SLOTS);
      if (this.#next++ % SEGMENT_SLOTS === 0) {
        this.#unsaved.set(segment, []);
        this.#unsaved.delete(segment - 2); // That segment is already saved.
      }
      if (entry === null) continue;
      const applied = this.#options.apply(entry);
      this.#unsaved.get(segment)?.push(applied);
    }
  }

  /**
   * Reads the log in lin-kv up to its end.
   *
   * @returns a promise that resolves when every entry chosen before the call is
   * applied. Slots that follow an empty slot are not applied until it is
   * filled.
   *
   * @example
   * ```ts
   * import { type ReplicatedLog } from "glomers";
   *
   * export async function freshLength(log: ReplicatedLog<number>): Promise<number> {
   *   await log.catchUp();
   *   return log.length;
   * }
   * ```
   */
  catchUp(): Promise<void> {
    // A read that is already running may have reached the end of the log before
    // this call, so queue another read.
    return this.#nextReading ??= this.#readAfter(this.#reading);
  }

  async #readAfter(reading: Promise<void> | undefined): Promise<void> {
    await Promise.allSettled([reading]); // That read's caller handles errors.
    this.#nextReading = undefined;
    this.#reading = this.#readToEnd();
    await this.#reading;
  }

  /**
   * Reads slots from lin-kv until it finds an empty one. Messages from peers
   * may be outdated, so only lin-kv can show where the log currently ends.
   */
  #readToEnd(): Promise<void> {
    return this.#isReady ? this.#polling.readToEnd() : this.#readBacklog();
  }

  /**
   * Reads to the end of the log in a few round trips. A node uses this when it
   * has just started.
   */
  async #readBacklog(): Promise<void> {
    const first = this.#next;
    const found = await this.#slots.readFrom(first, MAX_BACKLOG);
    found.forEach((chosen, i) => this.#learn(first + i, chosen && chosen[1]));
  }

  /** Reads the slots before `end` that this node does not know yet. */
  async #readMissing(end: number): Promise<void> {
    const first = this.#next;
    const missing = Array.from({ length: end - first }, (_, i) => first + i)
      .filter((slot) => !this.#early.has(slot));
    await Promise.all(missing.map(async (slot) => {
      const chosen = await this.#slots.read(slot);
      if (chosen !== undefined) this.#learnFromStore(slot, chosen);
    }));
  }

  /** Reads the missing slots before the last known one. */
  #fillGaps(): Promise<void> {
    return this.#readMissing(
      this.#early.keys().reduce((a, b) => Math.max(a, b)),
    );
  }

  /**
   * Writes the unsaved segments whose slots all precede slot `end`. A segment
   * depends only on its slots, so all nodes write the same content.
   */
  async #save(end: number): Promise<void> {
    for (const [index, entries] of this.#unsaved) {
      if ((index + 1) * SEGMENT_SLOTS > end) continue;
      await this.#segments.claim(index, this.#options.merge(entries));
      this.#unsaved.delete(index);
    }
  }

  /** Applies all segments. After that, slots can be applied. */
  async #readSegments(): Promise<void> {
    for (const segment of await this.#segments.readFrom(0)) {
      if (segment === null) break; // The segment is invalid, so read its slots.
      this.#options.apply(segment);
      this.#next += SEGMENT_SLOTS;
    }
    for (const slot of this.#early.keys()) {
      if (slot < this.#next) this.#early.delete(slot);
    }
    this.#isApplying = true;
    this.#applyInOrder();
  }

  /**
   * Applies the whole log, then starts polling for slots that no message has
   * reported.
   */
  async #recover(): Promise<void> {
    const segments = this.#reading = this.#readSegments();
    await Promise.all([segments, this.catchUp()]);
    this.#isReady = true;
    this.#polling.start();
  }
}
