/**
 * Estimates round-trip times and derives a retransmission timeout from them.
 *
 * @module
 */

/** The options of {@linkcode RoundTrip}, which bound its timeout. */
export interface RoundTripOptions {
  /** The timeout before the first measurement, in ms. @default 1000 */
  readonly initial?: number;
  /** The minimum timeout, in ms. @default 200 */
  readonly min?: number;
  /** The maximum timeout, including backoff, in ms. @default 60_000 */
  readonly max?: number;
  /**
   * The minimum margin between the smoothed round-trip time and the timeout, in
   * ms. RFC 6298 calls this the clock granularity. If the peer batches its
   * replies, set it to the longest time that the peer may delay a reply.
   *
   * @default 0
   */
  readonly granularity?: number;
}

/**
 * An estimator of the round-trip time to another node. Its timeout is the
 * smoothed round-trip time plus four times the mean deviation. The timeout
 * doubles after each expiry, until a reply arrives.
 *
 * See Jacobson and Karels, "Congestion avoidance and control" (1988), and RFC
 * 6298.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { RoundTrip } from "glomers";
 *
 * const trip = new RoundTrip();
 * assert.equal(trip.timeout, 1000);
 * trip.answered(100); // smoothed 100 ms, deviation 50 ms
 * assert.equal(trip.timeout, 300);
 * trip.expired();
 * assert.equal(trip.timeout, 600);
 * ```
 */
export class RoundTrip {
  readonly #initial: number;
  readonly #min: number;
  readonly #max: number;
  readonly #granularity: number;
  #smoothed: number | undefined;
  #deviation = 0;
  #expiries = 0;

  /** Creates an estimator that has no measurements yet. */
  constructor(options: RoundTripOptions = {}) {
    const { initial = 1000, min = 200, max = 60_000, granularity = 0 } =
      options;
    this.#initial = initial;
    this.#min = min;
    this.#max = max;
    this.#granularity = granularity;
  }

  /**
   * The smoothed round-trip time in ms, or undefined before the first
   * measurement.
   */
  get smoothed(): number | undefined {
    return this.#smoothed;
  }

  /** The timeout for the next reply, in ms. */
  get timeout(): number {
    const usual = this.#smoothed === undefined
      ? this.#initial
      : this.#smoothed + Math.max(this.#granularity, 4 * this.#deviation);
    const backedOff = Math.max(this.#min, usual) * 2 ** this.#expiries;
    return Math.min(this.#max, backedOff);
  }

  /** Whether the last request timed out. */
  get hasExpired(): boolean {
    return this.#expiries > 0;
  }

  /**
   * Records a reply.
   *
   * @param ms the time since the request was sent. Omit it if the request was
   * retransmitted, because the reply could belong to any copy (Karn and
   * Partridge, 1987). The value is clamped between 0 and the maximum timeout,
   * in case the clock has jumped.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { RoundTrip } from "glomers";
   *
   * const trip = new RoundTrip();
   * trip.answered(80);
   * assert.equal(trip.smoothed, 80);
   * trip.answered(); // The reply to a retransmitted request.
   * assert.equal(trip.smoothed, 80);
   * ```
   */
  answered(ms?: number): void {
    this.#expiries = 0;
    if (ms === undefined) return;
    const sample = Math.max(0, Math.min(ms, this.#max));
    if (this.#smoothed === undefined) {
      this.#smoothed = sample;
      this.#deviation = sample / 2;
      return;
    }
    const error = sample - this.#smoothed;
    this.#deviation += (Math.abs(error) - this.#deviation) / 4;
    this.#smoothed += error / 8;
  }

  /**
   * Records a timeout, which doubles the next timeout.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { RoundTrip } from "glomers";
   *
   * const trip = new RoundTrip({ initial: 1000, max: 3000 });
   * trip.expired();
   * assert.equal(trip.timeout, 2000);
   * trip.expired();
   * assert.equal(trip.timeout, 3000);
   * ```
   */
  expired(): void {
    this.#expiries++;
  }
}
