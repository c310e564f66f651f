/**
 * Flow control for the requests to a store.
 *
 * @module
 */

/** The smallest and the initial number of requests in flight. */
const MIN_SIZE = 4;
const INITIAL_SIZE = 16;
/** The size up to which a window that is not full grows, and its step. */
const BURST_SIZE = 288;
const BURST_STEP = 32;
/** How long a request may wait in the store's queue, in ms. */
const QUEUE_DELAY = 400;
/** The longest round trip that is ever timely, in ms. Clients wait 5000. */
const MAX_TIMELY = 4000;

/**
 * Limits a node's requests in flight, so that the others wait in the node and
 * not in the store's queue, where they would delay every other node.
 *
 * As in TCP Vegas (Brakmo and Peterson, 1995), the limit follows the delay. It
 * grows with each timely reply and shrinks with each late one, so it settles
 * where the store is always busy but its queue is short. Lost messages do not
 * affect it, because a store's queue never drops a request.
 */
export class RequestWindow {
  #size = INITIAL_SIZE;
  #inFlight = 0;
  /** The requests that wait for a place. The first `#started` have one. */
  #waiting: (() => boolean)[] = [];
  #started = 0;
  /** The mean round trip of requests that had few others ahead of them, in ms. */
  #unloadedDelay: number | undefined;

  get isFull(): boolean {
    return this.#inFlight >= this.#size;
  }

  /** Whether a request that is sent now measures the store without our load. */
  get isUnloaded(): boolean {
    return this.#inFlight <= MIN_SIZE;
  }

  /**
   * Calls `start` once there is a place. It returns whether it still needs the
   * place, which {@linkcode leave} must then free.
   */
  enter(start: () => boolean): void {
    this.#waiting.push(start);
    this.#startWaiting();
  }

  leave(): void {
    this.#inFlight--;
    this.#startWaiting();
  }

  /**
   * Adapts the limit to the round trip of one attempt.
   *
   * @param wasUnloaded the value of {@linkcode isUnloaded} when it was sent
   */
  onReply(ms: number, wasUnloaded: boolean): void {
    // A pause or a clock jump can distort a measurement without limit.
    const sample = Math.min(ms, MAX_TIMELY);
    this.#unloadedDelay ??= sample;
    if (wasUnloaded) this.#unloadedDelay += (sample - this.#unloadedDelay) / 4;
    // The factor allows for a latency that varies.
    const timely = 1.5 * this.#unloadedDelay + QUEUE_DELAY;
    if (ms > Math.min(timely, MAX_TIMELY)) {
      this.#size = Math.max(this.#size - 1, MIN_SIZE);
    } else if (this.#started < this.#waiting.length) {
      this.#size++;
    } else if (this.#size < BURST_SIZE) {
      // A node that has always been served quickly can send a burst at once.
      this.#size = Math.min(this.#size + BURST_STEP, BURST_SIZE);
    }
  }

  #startWaiting(): void {
    while (
      this.#inFlight < this.#size && this.#started < this.#waiting.length
    ) {
      this.#inFlight++;
      if (!this.#waiting[this.#started++]()) this.#inFlight--;
    }
    // `Array.shift` would copy a long list for every request.
    if (2 * this.#started < this.#waiting.length) return;
    this.#waiting = this.#waiting.slice(this.#started);
    this.#started = 0;
  }
}
