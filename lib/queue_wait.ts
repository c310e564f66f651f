/**
 * Estimates how long a client's request waited in Maelstrom's queue.
 *
 * Maelstrom has one queue per node. It takes the first message and sleeps until
 * that message is due, so a slow message from a server blocks the requests that
 * clients send in the meantime. The node sees a gap in its input, then the slow
 * message, and then the blocked requests all at once.
 *
 * @module
 */

/** How long the blocked requests may take to follow a slow message, in ms. */
const BURST = 50;
/** The number of recent round trips from which the latency is estimated. */
const SAMPLES = 15;
/** The longest plausible delay of a message, in median round trips. */
const MAX_DELAY = 8;
/** The same limit in slowest round trips, which is lower if latency is steady. */
const MAX_STEADY_DELAY = 2;
/** The time without requests that precedes Maelstrom's final reads, in ms. */
const RECOVERY = 10_000;

/** Derives an upper bound on a request's wait from the timing of the input. */
export class QueueWait {
  readonly #now: () => number;
  readonly #isWaiting: () => boolean;
  #lastInput = -Infinity;
  #lastRequest: number | undefined;
  /** The last period in which a message may have blocked the queue. */
  #blocked = { start: -Infinity, end: -Infinity };
  /** The clients whose requests have arrived since that period. */
  readonly #clients = new Set<string>();
  /** The durations of recent calls to services, in ms. */
  readonly #roundTrips: number[] = [];
  /** The time of the first call to a service, in ms. */
  #firstCall: number | undefined;

  /** @param isWaiting returns whether the node expects a reply */
  constructor(now: () => number, isWaiting: () => boolean) {
    this.#now = now;
    this.#isWaiting = isWaiting;
  }

  /** Records that the node sent a request to a service. */
  calledService(): void {
    this.#firstCall ??= this.#now();
  }

  /**
   * Records a service's reply to a request that was sent at a given time.
   * Services reply at once and are never partitioned, so unlike a peer's reply,
   * this one measures the network alone.
   */
  fromService(sentAt: number): void {
    this.#roundTrips.push(this.#now() - sentAt);
    if (this.#roundTrips.length > SAMPLES) this.#roundTrips.shift();
    this.fromServer(sentAt);
  }

  /** Records a server's message, which was sent no earlier than `notBefore`. */
  fromServer(notBefore = -Infinity): void {
    if (this.#firstCall === undefined) return;
    const now = this.#now();
    const start = Math.max(this.#lastInput, notBefore, this.#firstCall);
    this.#lastInput = now;
    if (now - start <= BURST) return;
    // Before the final reads, a gap in which the node expected no reply is
    // far more likely to be idle time, and the verdict depends on those reads.
    const isRecovering = now - (this.#lastRequest ?? now) >= RECOVERY - BURST;
    if (isRecovering && notBefore === -Infinity && !this.#isWaiting()) return;
    // A gap that no delay can explain means that the node was idle.
    const earliest = now - this.#longestDelay();
    this.#blocked = { start: Math.max(start, earliest), end: now };
    this.#clients.clear();
  }

  /** Records a client's request, and returns its longest possible wait in ms. */
  fromClient(client: string): number {
    if (this.#firstCall === undefined) return 0;
    const now = this.#lastInput = this.#now();
    this.#lastRequest = now;
    const { start, end } = this.#blocked;
    // A client sends one request at a time, so only its first was blocked.
    if (now < end || now - end > BURST || this.#clients.has(client)) return 0;
    this.#clients.add(client);
    return now - start;
  }

  /** Returns the longest plausible delay of a message, in ms. */
  #longestDelay(): number {
    const sorted = this.#roundTrips.toSorted((a, b) => a - b);
    if (sorted.length === 0) return Infinity;
    return Math.min(
      MAX_DELAY * sorted[Math.floor(sorted.length / 2)],
      MAX_STEADY_DELAY * sorted[sorted.length - 1],
    );
  }
}
