/**
 * A log of write-once slots in a key-value store.
 *
 * @module
 */
import { ErrorCode, isCode } from "../../protocol/errors.ts";
import { type KV, type KVOptions } from "../../rpc/kv.ts";
import { type Shape } from "../../protocol/shapes.ts";

const retry = { retry: true };
/** The number of slots up to which it is cheaper to read beyond the log's end. */
const SHORT_LOG = 256;
/** The number of reads that sample a longer log. */
const SAMPLES = 16;

/**
 * A log of numbered slots under one key prefix in a linearizable store. Each
 * slot is written once, by a compare-and-set that can create a key but never
 * change its value. The first writer therefore wins the slot, and all nodes see
 * the same value. Because each slot has its own key, stored values do not grow
 * with the log. By default, methods retry until the store replies.
 *
 * @example
 * ```ts
 * import { type Node, object, SlotLog, string } from "glomers";
 *
 * const entry = object({ by: string, text: string });
 *
 * export async function append(node: Node, text: string): Promise<number> {
 *   const log = new SlotLog(node.linKv, "log", entry);
 *   const mine = { by: `${node.incarnation}/${node.random()}`, text };
 *   for (let i = (await log.readFrom(0)).length;; i++) {
 *     const taken = await log.claim(i, mine);
 *     if (taken.by === mine.by) return i;
 *   }
 * }
 * ```
 */
export class SlotLog<T, Other extends NonNullable<unknown> | null = never> {
  /**
   * Creates a log in a store.
   *
   * @param name the key prefix. Slot `i` has the key `name/i`.
   * @param shape the shape of a slot's value
   * @param other the value to return for a slot whose content does not match
   * `shape`. If it is omitted, reading such a slot throws a `TypeError`.
   */
  constructor(
    private readonly kv: KV,
    private readonly name: string,
    private readonly shape: Shape<T>,
    private readonly other?: Other,
  ) {}

  #key(index: number): string {
    return `${this.name}/${index}`;
  }

  /**
   * Reads a slot, or returns undefined if the slot is empty.
   *
   * @param options the options of the request, which is retried by default
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { SlotLog, string } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) =>
   *   node.onInit(async () => {
   *     const log = new SlotLog(node.linKv, "log", string);
   *     assert.equal(await log.read(0), undefined);
   *     await log.claim(0, "a");
   *     assert.equal(await log.read(0), "a");
   *   })
   * );
   * await cluster.ready();
   * ```
   */
  async read(
    index: number,
    options: KVOptions = retry,
  ): Promise<T | Other | undefined> {
    const { kv, shape, other } = this;
    const key = this.#key(index);
    if (other === undefined) return kv.readOr(key, undefined, shape, options);
    const value = await kv.readOr(key, undefined, undefined, options);
    return value === undefined || shape.test(value) ? value : other;
  }

  /**
   * Writes a slot if it is empty. A slot that holds any value, including `null`
   * or another program's data, keeps that value.
   *
   * @param value the value to write. It must be unique if the caller needs to
   * know whether it won the slot.
   * @returns the slot's final value
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { SlotLog, string } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) =>
   *   node.onInit(async () => {
   *     const log = new SlotLog(node.linKv, "log", string);
   *     assert.equal(await log.claim(0, "mine"), "mine");
   *     assert.equal(await log.claim(0, "yours"), "mine");
   *   })
   * );
   * await cluster.ready();
   * ```
   */
  async claim(index: number, value: T): Promise<T | Other> {
    while (!await this.writeIfEmpty(index, value)) {
      const taken = await this.read(index);
      if (taken !== undefined) return taken;
    }
    return value;
  }

  /** @internal Writes an empty slot, and returns whether it has the value. */
  async writeIfEmpty(index: number, value: T): Promise<boolean> {
    try {
      // A compare-and-set cannot require a key to be absent. Even with
      // `create`, it also succeeds if the key already holds `from`. No
      // placeholder is safe to use as `from`, because another program could
      // have written that value. Passing the new value as both `from` and
      // `to` guarantees that an existing value never changes.
      const options = { ...retry, create: true };
      await this.kv.cas(this.#key(index), value, value, options);
      return true;
    } catch (error) {
      if (!isCode(error, ErrorCode.preconditionFailed)) throw error;
      return false;
    }
  }

  /**
   * @internal Reads slots concurrently. Returns their values by index, in order
   * and up to the first empty slot.
   */
  async readMany(
    indices: readonly number[],
    options?: KVOptions,
  ): Promise<Map<number, T | Other>> {
    const reads = indices.map((index) => this.read(index, options));
    Promise.allSettled(reads); // The reads after an empty slot do not matter.
    const found = new Map<number, T | Other>();
    for (const [i, read] of reads.entries()) {
      const value = await read;
      if (value === undefined) break;
      found.set(indices[i], value);
    }
    return found;
  }

  /**
   * Reads all slots from `first` up to the first empty slot. The first round
   * trip reads slot `first`, and the second probes the offsets 1, 2, 4, 8 and so
   * on to bound the log's length. Above 256 slots, a third narrows that bound.
   * The remaining slots are then read as fast as the store answers, so a long log
   * takes about one request per slot.
   *
   * @param expected the number of slots that one set of probes covers, which
   * must be a power of two
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { SlotLog, string } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) =>
   *   node.onInit(async () => {
   *     const log = new SlotLog(node.linKv, "log", string);
   *     for (const [i, text] of ["a", "b", "c"].entries()) {
   *       await log.claim(i, text);
   *     }
   *     assert.deepEqual(await log.readFrom(1), ["b", "c"]);
   *   })
   * );
   * await cluster.ready();
   * ```
   */
  async readFrom(first: number, expected = 2 ** 20): Promise<(T | Other)[]> {
    const found = new Map<number, T | Other>();
    /** The upper bound on the number of slots to return. */
    let end = expected;
    const read = async (offset: number): Promise<void> => {
      const value = await this.read(first + offset);
      if (value === undefined) end = Math.min(end, offset);
      else found.set(offset, value);
    };
    const readAll = (offsets: number[]) => Promise.all(offsets.map(read));
    const missing = () => range(0, end).filter((offset) => !found.has(offset));

    await read(0);
    if (end === 0) return [];
    // Waiting for the probes beyond the log's end would only add their delays.
    const probes = range(0, Math.log2(expected)).map((i) => first + 2 ** i);
    for (const [index, value] of await this.readMany(probes)) {
      found.set(index - first, value);
    }
    end = Math.max(2 * Math.max(...found.keys()), 1);
    if (end > SHORT_LOG) {
      const step = end / 2 / SAMPLES;
      await readAll(range(0, SAMPLES).map((i) => end - 1 - i * step));
    }
    await readAll(missing());
    const values = range(0, end).map((offset) =>
      found.get(offset) as T | Other
    );
    if (end < expected) return values;
    return values.concat(await this.readFrom(first + end, expected));
  }
}

/** Lists the integers from `start` up to, but not including, `end`. */
export function range(start: number, end: number): number[] {
  return Array.from({ length: end - start }, (_, i) => start + i);
}
