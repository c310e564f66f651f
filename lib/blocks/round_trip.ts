/**
 * How long to wait for a reply before sending a request again.
 *
 * @module
 */

/** The limits of the wait. */
export interface RoundTripOptions {
  /** The wait before the first measurement, in ms. @default 1000 */
  readonly initial?: number;
  /** The shortest wait, in ms. @default 200 */
  readonly min?: number;
  /** The longest wait, even after several timeouts, in ms. @default 60_000 */
  readonly max?: number;
  /**
   * The least difference between the wait and the smoothed round trip, in ms.
   * In RFC 6298 this is the clock's granularity. If the other side collects
   * replies, it is the time that a reply may wait there.
   *
   * @default 0
   */
  readonly granularity?: number;
}

/**
 * An estimate of the round trip to another node, and the timeout that follows
 * from it: the smoothed round trip plus four times its mean deviation, doubled
 * with each timeout in a row.
 *
 * Jacobson and Karels, "Congestion avoidance and control", 1988; RFC 6298.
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

  /** Creates an estimate without measurements. */
  constructor(options: RoundTripOptions = {}) {
    const { initial = 1000, min = 200, max = 60_000, granularity = 0 } =
      options;
    this.#initial = initial;
    this.#min = min;
    this.#max = max;
    this.#granularity = granularity;
  }

  /** The smoothed round trip in ms; undefined before the first measurement. */
  get smoothed(): number | undefined {
    return this.#smoothed;
  }

  /** How long to wait for the next reply, in ms. */
  get timeout(): number {
    const usual = this.#smoothed === undefined
      ? this.#initial
      : this.#smoothed + Math.max(this.#granularity, 4 * this.#deviation);
    const backedOff = Math.max(this.#min, usual) * 2 ** this.#expiries;
    return Math.min(this.#max, backedOff);
  }

  /** Whether the last wait ended without a reply. */
  get hasExpired(): boolean {
    return this.#expiries > 0;
  }

  /**
   * Records a reply.
   *
   * @param ms the time since the request. Leave it out if the request was sent
   * more than once, since nobody knows which of them was answered (Karn and
   * Partridge, 1987). If the clock has jumped, the value is cut to between 0
   * and the longest wait.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { RoundTrip } from "glomers";
   *
   * const trip = new RoundTrip();
   * trip.answered(80);
   * assert.equal(trip.smoothed, 80);
   * trip.answered(); // to which request?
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
   * Records that no reply has come in time. The next wait is twice as long.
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
