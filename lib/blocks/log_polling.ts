/**
 * Polls lin-kv for the slots of a replicated log that no message has reported.
 *
 * @module
 */
import { type Node } from "../node/node.ts";

/**
 * The longest time that a node waits for a new slot before it polls lin-kv, in
 * ms. It leaves time for three reads at a latency of 100 ms, so that the node
 * lags by at most 1.5 s.
 */
export const SILENCE = 750;
/** The number of steps in which the node measures that time. */
const SILENT_TICKS = 3;
/**
 * How long a node finds slots in lin-kv while its peers report none, before it
 * assumes that it is cut off, in ms. At a latency of 100 ms, this time
 * ends between the first and the second reply.
 */
const UNREPORTED = 300;
/**
 * The number of slots that a node that is cut off requests in its first two
 * round trips.
 */
const READ_AHEAD = [1, 12];
/**
 * The number of slots that it requests in each later round trip, which is more
 * than a writer fills in 200 ms at one slot per 2 ms.
 */
const FULL_READ_AHEAD = 128;
/** The maximum number of slots that a node requests in one round trip. */
const MAX_READ = 256;
/** The duration of a read that shows a latency above 100 ms, in ms. */
const SLOW_READ = 250;
/**
 * How long a node does not read ahead after such a read, in ms. On a slow
 * network, a late report would often be mistaken for a cut link.
 */
const SLOW_PERIOD = 10_000;

/** The part of a replicated log that polling uses. */
interface PolledLog {
  /** Returns the number of applied slots. */
  readonly length: () => number;
  /** Reads the unknown slots before `end`, and applies those that it can. */
  readonly readMissing: (end: number) => Promise<void>;
  /** Calls {@linkcode LogPolling.readToEnd} once no other read is running. */
  readonly catchUp: () => Promise<void>;
  /** Returns whether a node that has heard of no new slot should poll. */
  readonly onIdle: (length: number, pollTime: number) => boolean;
}

/**
 * Decides when a node reads the log, and how many slots it requests at a time.
 * These choices determine how far the node lags and how many messages it sends,
 * but never which entries it applies.
 */
export class LogPolling {
  /** The ticks since the node wrote a slot, received a new one, or polled. */
  #silentTicks = 0;
  #lastPoll: Promise<void> | undefined;
  /** The durations of the last two polls, in ms. */
  #pollTimes: readonly [number, number] = [0, 0];
  /** The time at which the node last wrote or received a slot, in ms. */
  #latestAt = -Infinity;
  /** Whether the node has missed slots, and no peer has reported one since. */
  #isCutOff = false;
  /** The time until which the network counts as slow, in ms. */
  #slowUntil = -Infinity;

  constructor(private readonly node: Node, private readonly log: PolledLog) {}

  /** Records that a peer has reported a slot. */
  onReport(): void {
    this.#isCutOff = false;
  }

  /** Records that this node has written a slot or received a report of one. */
  onLatestSlot({ hasGrown }: { readonly hasGrown: boolean }): void {
    this.#latestAt = this.node.now();
    if (hasGrown) this.#silentTicks = 0;
  }

  /** Polls from now on, whenever no new slot has arrived for `SILENCE`. */
  start(): void {
    this.node.after(SILENCE / SILENT_TICKS, () => {
      this.start();
      return this.#pollIfSilent();
    });
  }

  async #pollIfSilent(): Promise<void> {
    const { node, log } = this;
    if (++this.#silentTicks < SILENT_TICKS) return;
    this.#silentTicks = 0;
    if (!log.onIdle(log.length(), Math.min(...this.#pollTimes))) return;
    const start = node.now();
    const poll = log.catchUp();
    if (poll === this.#lastPoll) return; // It still waits for an earlier read.
    this.#lastPoll = poll;
    await poll;
    this.#pollTimes = [this.#pollTimes[1], node.now() - start];
  }

  /**
   * Reads to the end of the log with few messages, because the node is probably
   * only a few slots behind. The more slots the node finds, the more it requests
   * in the next round trip, so it can catch up even with a busy writer. A node
   * that is cut off also reads ahead, unless the network is too slow for a lag
   * of 1.5 s anyway.
   */
  async readToEnd(): Promise<void> {
    const { node, log } = this;
    const start = node.now();
    for (let round = 0, found = 0;; round++) {
      const sentAt = node.now();
      const readsAhead = this.#isCutOff && sentAt >= this.#slowUntil;
      const minimum = readsAhead ? READ_AHEAD[round] ?? FULL_READ_AHEAD : 1;
      const count = Math.min(Math.max(found, minimum), MAX_READ);
      const end = log.length() + count;
      await log.readMissing(end);
      const now = node.now();
      if (now - sentAt > SLOW_READ) this.#slowUntil = now + SLOW_PERIOD;
      if (log.length() < end) return;
      found += count;
      this.#isCutOff ||= now - Math.max(start, this.#latestAt) > UNREPORTED;
    }
  }
}
