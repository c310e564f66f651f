/**
 * Reads the slots of a replicated log that a node has missed from lin-kv.
 *
 * @module
 */
import { type Node } from "../node/node.ts";
import { type Timer } from "../node/runtime.ts";
import { type NetworkGuess } from "./network_guess.ts";

/** The number of slots that are merged into one segment. */
export const SEGMENT_SLOTS = 128;
/** The maximum number of slots that can follow the last stored segment. */
const MAX_BACKLOG = 2 * SEGMENT_SLOTS;

/**
 * The longest time that a node waits for a new slot before it polls lin-kv, in
 * ms. It leaves time for three reads at a latency of 100 ms, so that the node
 * lags by at most 1.5 s.
 */
export const SILENCE = 750;
/** The number of steps in which the node measures that time. */
const SILENT_TICKS = 3;
/**
 * The minimum time that a node waits for a missing slot to arrive in a message
 * before reading it from lin-kv, in ms.
 */
const REORDERING = 100;

/**
 * The number of keys that a node requests in its first two round trips if it
 * expects to be far behind.
 */
const READ_AHEAD = [1, 12];
/**
 * The number that it requests in each later round trip, which is more slots
 * than a writer fills in 200 ms at one slot per 2 ms.
 */
const FULL_READ_AHEAD = 128;
/** The maximum number of slots or segments to request in one round trip. */
const MAX_WINDOW = 256;

/** The part of a replicated log that its reader uses. */
interface ReadableLog {
  /** Returns the number of applied slots. */
  readonly length: () => number;
  /** Returns the last slot that waits for an earlier one, or 0 if none does. */
  readonly lastWaiting: () => number;
  /** Returns whether the first read since the node's start has ended. */
  readonly isReady: () => boolean;
  /** Reads the unknown slots before `end`. Returns false if one is empty. */
  readonly readSlots: (end: number) => Promise<boolean>;
  /** Reads the next `count` segments. Returns false if one is empty. */
  readonly readSegments: (count: number) => Promise<boolean>;
  /** Whether segments are useful even after the node's start. */
  readonly appliesSegments: boolean;
  /** Returns whether a node that has heard of no new slot should poll. */
  readonly onIdle: (length: number, pollTime: number) => boolean;
}

/**
 * Decides when a node reads the log, and how much it requests at a time. A node
 * reads when it starts, when a report reveals a gap, and when no slot has
 * arrived for a while. One loop serves all three, and only one runs at a time.
 * These choices determine how far the node lags and how many messages it sends,
 * but never which entries it applies.
 */
export class LogReader {
  /** The read that is running, if any. */
  #reading: Promise<void> | undefined;
  /** The read that is queued behind `#reading`, if any. */
  #nextReading: Promise<void> | undefined;
  /** The slot up to which the queued read must go, besides filling the gaps. */
  #nextEnd = 0;
  #gapTimer: Timer | undefined;
  /** The ticks since the node wrote a slot, received a new one, or polled. */
  #silentTicks = 0;
  #lastPoll: Promise<void> | undefined;

  constructor(
    private readonly node: Node,
    private readonly network: NetworkGuess,
    private readonly log: ReadableLog,
  ) {}

  // -------------------------------------------------------------- when to read

  /**
   * Reads until a slot is empty. Messages from peers may be outdated, so only
   * lin-kv can show where the log currently ends.
   */
  readToEnd(): Promise<void> {
    return this.#queueRead(Infinity);
  }

  /** Reads the slots that are missing, unless they are reported soon. */
  onGap(): void {
    // On a slow network, the missing message is likely to arrive before the
    // reply to a read would.
    const wait = Math.max(REORDERING, this.network.usualDelay / 2);
    this.#gapTimer ??= this.node.after(wait, async () => {
      await this.#queueRead(0);
      this.#gapTimer = undefined;
    });
  }

  /** Postpones the next poll, because the log has grown without a read. */
  onGrowth(): void {
    this.#silentTicks = 0;
  }

  /** Polls from now on, whenever no new slot has arrived for `SILENCE`. */
  startPolling(): void {
    this.node.after(SILENCE / SILENT_TICKS, () => {
      this.startPolling();
      return this.#tick();
    });
  }

  async #tick(): Promise<void> {
    const { network, log } = this;
    if (++this.#silentTicks >= SILENT_TICKS) {
      this.#silentTicks = 0;
      if (log.onIdle(log.length(), network.pollTime)) return await this.#poll();
    }
    if (network.needsEvidence && this.#reading === undefined) {
      await this.#queueRead(log.length() + 1); // Measures one round trip.
    }
  }

  async #poll(): Promise<void> {
    const start = this.node.now();
    const poll = this.readToEnd();
    if (poll === this.#lastPoll) return; // It still waits for an earlier read.
    this.#lastPoll = poll;
    await poll;
    this.network.onPoll(start);
  }

  #queueRead(end: number): Promise<void> {
    this.#nextEnd = Math.max(this.#nextEnd, end);
    // A read that is already running may have reached the end of the log before
    // this call, so queue another read.
    return this.#nextReading ??= this.#readAfter(this.#reading);
  }

  async #readAfter(reading: Promise<void> | undefined): Promise<void> {
    await Promise.allSettled([reading]); // That read's caller handles errors.
    const end = Math.max(this.#nextEnd, this.log.lastWaiting());
    this.#nextEnd = 0;
    this.#nextReading = undefined;
    this.#reading = this.#read(end).finally(() => this.#reading = undefined);
    await this.#reading;
  }

  // --------------------------------------------------------------- how to read

  /**
   * Reads the log up to slot `end` or the first empty slot. A node is usually
   * only a few slots behind, so it requests as many as it has already missed.
   * If those are more than a backlog, it skips ahead through the segments.
   */
  async #read(end: number): Promise<void> {
    const { node, network, log } = this;
    const start = node.now();
    const isStarting = !log.isReady();
    const usesSegments = isStarting || log.appliesSegments;
    let missed = end === Infinity ? 0 : end - log.length();
    for (let round = 0; log.length() < end; round++) {
      if (usesSegments && missed > MAX_BACKLOG || isStarting && round === 0) {
        await this.#readSegments();
        missed = Math.min(log.length(), SEGMENT_SLOTS);
      }
      const count = windowSize(round, missed, isStarting || network.isCutOff);
      const sentAt = node.now();
      const hasMore = await log.readSlots(Math.min(log.length() + count, end));
      // The services may start later than the node, which is no slow network.
      if (!isStarting) network.onRoundTrip(sentAt);
      if (!hasMore) return;
      if (!isStarting) network.onSlotsFound(start);
      missed += count;
    }
  }

  /** Reads all later segments, and the slots that lead up to the first. */
  async #readSegments(): Promise<void> {
    const { log } = this;
    const readAll = async (): Promise<void> => {
      for (let round = 0, found = 0;; round++) {
        const count = windowSize(round, found, true);
        if (!await log.readSegments(count)) return;
        found += count;
      }
    };
    const boundary = Math.ceil(log.length() / SEGMENT_SLOTS) * SEGMENT_SLOTS;
    await Promise.all([log.readSlots(boundary), readAll()]);
  }
}

/**
 * Returns the number of keys to request in a round trip. It doubles with the
 * keys that were found, so that the requests grow no faster than the backlog.
 */
function windowSize(round: number, found: number, readsAhead: boolean): number {
  const minimum = readsAhead ? READ_AHEAD[round] ?? FULL_READ_AHEAD : 1;
  return Math.min(Math.max(found, minimum), MAX_WINDOW);
}
