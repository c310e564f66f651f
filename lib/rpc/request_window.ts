/**
 * Flow control for the requests to a store.
 *
 * @module
 */

/** The smallest and the initial number of requests in flight. */
const MIN_SIZE = 4;
const INITIAL_SIZE = 16;
/** The largest window that a node gets before it has used one of that size. */
const MAX_BURST = 288;
/** The growth with a reply to a single request, and the most with several. */
const BURST_STEP = 32;
const BURST_FACTOR = 18;
/** The longest round trip that shows an idle store, in ms. */
const QUICK = 250;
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
  /** The latest round trip of a request that had none ahead of it, in ms. */
  #loneDelay = 0;

  get isFull(): boolean {
    return this.#inFlight >= this.#size;
  }

  get inFlight(): number {
    return this.#inFlight;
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
    // The store may be slower or busier by the time of the next burst.
    if (this.#inFlight === 0) this.#size = Math.min(this.#size, MAX_BURST);
  }

  /**
   * Adapts the limit to the round trip of one attempt.
   *
   * @param load the number of requests that were in flight when it was sent
   */
  onReply(ms: number, load: number): void {
    // A pause or a clock jump can distort a measurement without limit.
    const sample = Math.min(ms, MAX_TIMELY);
    const usual = this.#unloadedDelay ?? sample;
    const weight = load <= MIN_SIZE ? 1 / 4 : 0;
    this.#unloadedDelay = usual + weight * (sample - usual);
    if (load === 1) this.#loneDelay = ms;
    // The factor allows for a latency that varies.
    if (ms > Math.min(1.5 * usual + QUEUE_DELAY, MAX_TIMELY)) {
      this.#size = Math.max(this.#size - 1, MIN_SIZE);
    } else if (this.#started < this.#waiting.length) {
      // The window doubles before its effect shows, so it stops growing early.
      if (ms <= usual + QUEUE_DELAY / 2) this.#size++;
    } else {
      const burst = Math.min(this.#burstAfter(ms, load), MAX_BURST);
      this.#size = Math.max(this.#size, burst);
    }
  }

  /**
   * Returns the burst that a timely reply justifies while no request waits.
   * Doubling with each round trip would be too slow on a slow network.
   */
  #burstAfter(ms: number, load: number): number {
    if (load === 1) return this.#size + (ms <= QUICK ? BURST_STEP : 0);
    // If this load was hardly queued, a multiple of it will be timely too.
    const queued = Math.max(ms - Math.min(this.#loneDelay, QUICK), 0);
    return Math.floor(load * Math.min(QUEUE_DELAY / queued, BURST_FACTOR));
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
