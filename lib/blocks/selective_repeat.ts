/**
 * Retransmits items until they are acknowledged.
 *
 * @module
 */
import { type Node } from "../node/node.ts";
import { elapsed } from "./elapsed.ts";
import { RoundTrip, type RoundTripOptions } from "./round_trip.ts";

/** The options of {@linkcode SelectiveRepeat}. */
export interface SelectiveRepeatOptions<T> extends RoundTripOptions {
  /**
   * Sends items. The receiver may acknowledge them individually or together.
   *
   * @param last the previous transmission of these items, or undefined if they
   * are being sent for the first time
   */
  readonly transmit: (items: readonly T[], last?: Sending) => void;
  /** The maximum number of transmissions per item. @default Infinity */
  readonly tries?: number;
}

/** One transmission of items. */
export interface Sending {
  /** The time of the transmission on the node's clock, in ms. */
  readonly at: number;
  /** The number of transmissions so far, including this one. */
  readonly count: number;
}

/**
 * A sender that uses selective-repeat ARQ to retransmit items until they are
 * acknowledged. If items were sent together, only the unacknowledged ones are
 * retransmitted. The timeout is estimated from earlier acknowledgments (see
 * {@linkcode RoundTrip}) and doubles after each consecutive expiry.
 *
 * The receiver must tolerate duplicates. An item is not the data itself but a
 * key that identifies it, such as a sequence number or a node ID. The sender
 * keeps each item until it is acknowledged.
 *
 * @example
 * ```ts
 * import { integer, json, message, type Node, SelectiveRepeat } from "glomers";
 *
 * const item = message("item", { n: integer, value: json });
 * const got = message("got", { n: integer });
 *
 * export function link(node: Node, peer: string, receive: (v: unknown) => void) {
 *   const values: unknown[] = [];
 *   const sender = new SelectiveRepeat<number>(node, {
 *     transmit(numbers) {
 *       for (const n of numbers) node.send(peer, item({ n, value: values[n] }));
 *     },
 *   });
 *   node.on(got, ({ n }) => sender.acknowledge(n));
 *   node.on(item, ({ n, value }, { src }) => {
 *     receive(value);
 *     node.send(src, got({ n }));
 *   });
 *   return (value: unknown) => sender.send([values.push(value) - 1]);
 * }
 * ```
 */
export class SelectiveRepeat<T> {
  /** The estimator of the time from a transmission to its acknowledgment. */
  readonly roundTrip: RoundTrip;
  readonly #node: Node;
  readonly #transmit: (items: readonly T[], last?: Sending) => void;
  readonly #tries: number;
  readonly #pending = new Map<T, Sending>();

  /** Creates a sender with no pending items. */
  constructor(node: Node, options: SelectiveRepeatOptions<T>) {
    this.#node = node;
    this.#transmit = options.transmit;
    this.#tries = options.tries ?? Infinity;
    this.roundTrip = new RoundTrip(options);
  }

  /**
   * Sends items, skipping any that are already awaiting an acknowledgment.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { SelectiveRepeat } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const sent: number[] = [];
   * const cluster = new TestCluster((node) => {
   *   const transmit = (items: readonly number[]) => void sent.push(...items);
   *   const sender = new SelectiveRepeat(node, { transmit, tries: 1 });
   *   sender.send([1, 2]);
   *   sender.send([2, 3]);
   * }, { nodes: 1 });
   * await cluster.ready();
   * await cluster.pass(10_000);
   * assert.deepEqual(sent, [1, 2, 3]);
   * ```
   */
  send(items: Iterable<T>): void {
    const idle = [...items].filter((item) => !this.#pending.has(item));
    if (idle.length > 0) this.#send(idle);
  }

  #send(items: readonly T[], last?: Sending): void {
    this.#transmit(items, last);
    const sending = { at: this.#node.now(), count: 1 + (last?.count ?? 0) };
    for (const item of items) this.#pending.set(item, sending);
    this.#node.after(this.roundTrip.timeout, () => {
      const late = items.filter((item) => this.#pending.get(item) === sending);
      if (late.length === 0) return;
      this.roundTrip.expired();
      if (sending.count < this.#tries) return this.#send(late, sending);
      for (const item of late) this.#pending.delete(item);
    });
  }

  /**
   * Records that the receiver has acknowledged an item, so that the item is not
   * retransmitted.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { SelectiveRepeat } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const sent: number[] = [];
   * const cluster = new TestCluster((node) => {
   *   const transmit = (items: readonly number[]) => void sent.push(...items);
   *   const sender = new SelectiveRepeat(node, { transmit, tries: 2 });
   *   sender.send([1, 2]);
   *   sender.acknowledge(1);
   * }, { nodes: 1 });
   * await cluster.ready();
   * await cluster.pass(10_000);
   * assert.deepEqual(sent, [1, 2, 2]);
   * ```
   */
  acknowledge(item: T): void {
    const sending = this.#pending.get(item);
    if (sending === undefined) return;
    this.#pending.delete(item);
    const ms = elapsed(this.#node, sending.at);
    this.roundTrip.answered(sending.count === 1 ? ms : undefined);
  }
}
