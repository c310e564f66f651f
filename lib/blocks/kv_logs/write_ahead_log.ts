/**
 * A log in a key-value store, from which a restarted node recovers its values.
 *
 * @module
 */
import { groupCommit } from "../groups.ts";
import { type KV } from "../../rpc/kv.ts";
import { type Node } from "../../node/node.ts";
import { array, object, type Shape, string } from "../../protocol/shapes.ts";
import { SlotLog } from "./slots.ts";

/** The options of {@linkcode WriteAheadLog}. */
export interface WriteAheadLogOptions<T> {
  /** A linearizable store. */
  readonly kv: KV;
  /** The name of the log. Slot `i` of a node has the key `name/node/i`. */
  readonly name: string;
  /** The shape of a value. */
  readonly value: Shape<T>;
  /**
   * Applies values that are in the log. Each incarnation of the node receives
   * every value exactly once, in log order.
   */
  readonly apply: (values: readonly T[]) => void;
  /**
   * A function that is called instead of `apply` with the values that are
   * already in the log at startup.
   *
   * @default apply
   */
  readonly recover?: (values: readonly T[]) => void;
}

/**
 * A write-ahead log (Mohan et al., "ARIES", 1992) that uses a linearizable
 * store as its disk. A value is applied only after it is in the node's own log,
 * and a restarted node replays that log. Every value that a client has seen
 * therefore survives a restart.
 *
 * Values that arrive during a write are batched into the next slot of the log.
 * No slot is ever rewritten. If a write that the node sent before it was killed
 * reaches the store late, it fills a slot like any other write. The restarted
 * node applies those values when it tries to write the same slot.
 *
 * @example
 * ```ts
 * import { json, type Node, run, WriteAheadLog } from "glomers";
 *
 * function notes(node: Node): void {
 *   const messages: unknown[] = [];
 *   const log = new WriteAheadLog(node, {
 *     kv: node.linKv,
 *     name: "notes",
 *     value: json,
 *     apply: (values) => values.forEach((value) => messages.push(value)),
 *   });
 *   node.serve("broadcast", {
 *     topology: () => ({ type: "topology_ok" }),
 *     read: async () => {
 *       await log.recovered;
 *       return { type: "read_ok", messages };
 *     },
 *     broadcast: async ({ message }) => {
 *       await log.append(message);
 *       return { type: "broadcast_ok" };
 *     },
 *   });
 * }
 *
 * if (import.meta.main) await run(notes);
 * ```
 */
export class WriteAheadLog<T> {
  readonly #append: (value: T) => Promise<void>;
  #recovered: Promise<void> = Promise.resolve();

  /** Creates a node's log, which is replayed when the node receives `init`. */
  constructor(node: Node, options: WriteAheadLogOptions<T>) {
    const { kv, name, value, apply, recover = apply } = options;
    const slot = object({ by: string, values: array(value) });
    const slots = () => new SlotLog(kv, `${name}/${node.id}`, slot);
    let next = 0;

    node.onInit(() => {
      this.#recovered = slots().readFrom(0).then((found) => {
        next = found.length;
        recover(found.flatMap(({ values }) => values));
      });
    });

    this.#append = groupCommit<T>(node, 0, async (group) => {
      const mine = { by: node.incarnation, values: [...group] };
      for (;;) {
        const { by, values } = await slots().claim(next++, mine);
        apply(values);
        if (by === mine.by) return;
      }
    }, { fitsMessage: true });
  }

  /** Resolves when all values that were in the log have been applied. */
  get recovered(): Promise<void> {
    return this.#recovered;
  }

  /**
   * Appends a value. Resolves when the value is in the log and applied.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { string, WriteAheadLog } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const applied: string[] = [];
   * const cluster = new TestCluster((node) => {
   *   const log = new WriteAheadLog(node, {
   *     kv: node.linKv,
   *     name: "notes",
   *     value: string,
   *     apply: (values) => values.forEach((value) => applied.push(value)),
   *   });
   *   node.after(10, async () => {
   *     await log.append("a");
   *     assert.deepEqual(applied, ["a"]);
   *   });
   * }, { nodes: 1 });
   * await cluster.ready();
   * await cluster.pass(1000);
   * ```
   */
  async append(value: T): Promise<void> {
    await this.recovered;
    await this.#append(value);
  }
}
