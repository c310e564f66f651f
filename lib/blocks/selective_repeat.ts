/**
 * Sends items again until they are acknowledged.
 *
 * @module
 */
import { type Node } from "../node.ts";
import { RoundTrip, type RoundTripOptions } from "./round_trip.ts";

/** How to send items, and when to send them again. */
export interface SelectiveRepeatOptions<T> extends RoundTripOptions {
  /**
   * Sends items. They may be acknowledged one by one or together.
   *
   * @param last when the same items were sent before; undefined the first time
   */
  readonly transmit: (items: readonly T[], last?: Sending) => void;
  /** The most times that an item is sent. @default Infinity */
  readonly tries?: number;
}

/** One sending of items. */
export interface Sending {
  /** Its time by the node's clock, in ms. */
  readonly at: number;
  /** The number of times that the items were sent, this one included. */
  readonly count: number;
}

/**
 * Selective-repeat ARQ: sends items until they are acknowledged. Of items that
 * were sent together, only the missing ones are sent again. The time until then
 * is estimated from earlier acknowledgements ({@linkcode RoundTrip}), and
 * doubles with each timeout in a row.
 *
 * The receiver must be able to handle an item twice. An item here is only a
 * key, such as a number or a receiver's name. It is kept until it is
 * acknowledged.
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
  /** The time from an item's sending to its acknowledgement. */
  readonly roundTrip: RoundTrip;
  readonly #node: Node;
  readonly #transmit: (items: readonly T[], last?: Sending) => void;
  readonly #tries: number;
  readonly #pending = new Map<T, Sending>();

  /** Creates a sender without items. */
  constructor(node: Node, options: SelectiveRepeatOptions<T>) {
    this.#node = node;
    this.#transmit = options.transmit;
    this.#tries = options.tries ?? Infinity;
    this.roundTrip = new RoundTrip(options);
  }

  /**
   * Sends items, except those that wait for their acknowledgement.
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
    const idle = [...items].filter((it) => !this.#pending.has(it));
    if (idle.length > 0) this.#send(idle);
  }

  #send(items: readonly T[], last?: Sending): void {
    this.#transmit(items, last);
    const sending = { at: this.#node.now(), count: 1 + (last?.count ?? 0) };
    for (const it of items) this.#pending.set(it, sending);
    this.#node.after(this.roundTrip.timeout, () => {
      const late = items.filter((it) => this.#pending.get(it) === sending);
      if (late.length === 0) return;
      this.roundTrip.expired();
      if (sending.count < this.#tries) return this.#send(late, sending);
      for (const it of late) this.#pending.delete(it);
    });
  }

  /**
   * Records that an item has arrived. It is not sent again.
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
    const ms = Math.abs(this.#node.now() - sending.at); // clocks may jump
    this.roundTrip.answered(sending.count === 1 ? ms : undefined);
  }
}
