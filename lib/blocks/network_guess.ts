/**
 * Guesses whether a node of a replicated log is on a slow network or cut off.
 *
 * @module
 */
import { type Node } from "../node/node.ts";
import { elapsed } from "./elapsed.ts";

/** How long a guess lasts without new evidence, in ms. */
const EXPIRY = 30_000;
/** The age at which a node checks its guess of a slow network again, in ms. */
const RECHECK = 20_000;

/** The duration of a round trip that shows a latency above 100 ms, in ms. */
const SLOW_ROUND_TRIP = 250;
/** lin-kv's usual delay at a latency of 100 ms, which is three round trips. */
const FAST_USUAL_DELAY = 600;
/** The duration of a poll at a latency of 200 ms, in ms. */
const VERY_SLOW_POLL = 400;
/** How long one slow round trip keeps a node from reading ahead, in ms. */
const NO_READ_AHEAD = 10_000;

/**
 * How long a node finds slots in lin-kv while its peers report none, before it
 * assumes that it is cut off, in ms. At a latency of 100 ms, this time ends
 * between the first and the second reply.
 */
const UNREPORTED = 300;
/** The time between the slots of a writer on a slow network, in ms. */
const SLOW_WRITER_INTERVAL = 100;

/**
 * A slot that is late and a slot that is lost look the same, but call for
 * opposite reactions. On a slow network, a node should wait and send little.
 * Behind a cut link, it should read the log and write its own batches. This
 * class weighs the evidence. Every guess expires, so a fault that has ended
 * does not affect the next one. A wrong guess costs only time or messages.
 */
export class NetworkGuess {
  /** The time of the last slow round trip, in ms. */
  #slowAt = -Infinity;
  /** The time at which the node last found slots that no peer reported, in ms. */
  #cutOffAt = -Infinity;
  /** The time at which the node last wrote or received a slot, in ms. */
  #latestSlotAt = -Infinity;
  /** The number of slots that peers have reported. */
  #reports = 0;
  /** The durations of the last two polls, in ms. */
  #pollTimes: readonly [number, number] = [0, 0];

  constructor(private readonly node: Node) {}

  // ---------------------------------------------------------------------- slow

  /** Records that a request that was sent at `sentAt` has been answered. */
  onRoundTrip(sentAt: number): void {
    if (elapsed(this.node, sentAt) > SLOW_ROUND_TRIP) {
      this.#slowAt = this.node.now();
    }
  }

  /** Records that a poll, which may take several round trips, has ended. */
  onPoll(startedAt: number): void {
    this.#pollTimes = [this.#pollTimes[1], elapsed(this.node, startedAt)];
  }

  /** The duration of the faster of the last two polls, in ms. */
  get pollTime(): number {
    return Math.min(...this.#pollTimes);
  }

  /**
   * lin-kv's usual delay, in ms. That estimate changes only with a reply from
   * lin-kv, so a high value counts only while there is evidence for it.
   */
  get usualDelay(): number {
    const { usualDelay } = this.node.linKv;
    const isSlow = elapsed(this.node, this.#slowAt) < EXPIRY;
    return isSlow ? usualDelay : Math.min(usualDelay, FAST_USUAL_DELAY);
  }

  /** Whether the evidence for a high usual delay is about to expire. */
  get needsEvidence(): boolean {
    return this.usualDelay > FAST_USUAL_DELAY &&
      elapsed(this.node, this.#slowAt) > RECHECK;
  }

  /** Whether the latency appears to be 200 ms or more. */
  get isVerySlow(): boolean {
    // A pause can distort the usual delay, and two polls can be slow by chance.
    return this.pollTime >= VERY_SLOW_POLL &&
      this.usualDelay >= 3 * VERY_SLOW_POLL;
  }

  // ------------------------------------------------------------------- cut off

  /** Records that a peer has reported a slot. */
  onReport(): void {
    this.#reports++;
    this.#cutOffAt = -Infinity;
  }

  /** Records that this node has written a slot or received a report of one. */
  onLatestSlot(): void {
    this.#latestSlotAt = this.node.now();
  }

  /** Records that the node has kept finding slots in lin-kv since `start`. */
  onSlotsFound(start: number): void {
    const silence = elapsed(this.node, Math.max(start, this.#latestSlotAt));
    if (silence > UNREPORTED) this.#cutOffAt = this.node.now();
  }

  /**
   * Whether the node appears to miss a writer's reports. On a slow network, a
   * late report would often be mistaken for a cut link.
   */
  get isCutOff(): boolean {
    return elapsed(this.node, this.#cutOffAt) < EXPIRY &&
      elapsed(this.node, this.#slowAt) >= NO_READ_AHEAD;
  }

  /**
   * Begins to wait for a writer. Returns a function that guesses whether that
   * writer is cut off, from the number of slots by which the log has grown in
   * `ms`. A writer that is merely slow still reports, and writes few slots.
   */
  watchWriter(ms: number): (growth: number) => boolean {
    const reports = this.#reports;
    return (growth) =>
      growth > (this.#reports > reports ? ms / SLOW_WRITER_INTERVAL : 1);
  }
}
