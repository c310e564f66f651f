/**
 * Group commit, which batches individually submitted values into shared
 * commits.
 *
 * @module
 */
import { ErrorCode, RpcError } from "../protocol/errors.ts";
import { type Node } from "../node/node.ts";
import { inBatches } from "../protocol/sizes.ts";

interface Waiting<T, R> {
  readonly value: T;
  readonly resolve: (result: R) => void;
  readonly reject: (error: unknown) => void;
}

/** The options of {@linkcode groupCommit}, which shape its commits. */
export interface GroupCommitOptions {
  /**
   * The longest time that a commit waits for the previous commit, in ms. After
   * this timeout, the commits run concurrently and may finish in any order.
   *
   * @default Infinity
   */
  readonly patience?: number;
  /** The maximum number of concurrent commits. @default Infinity */
  readonly window?: number;
  /**
   * Whether to limit a group to 4 MB of JSON, because it travels in a message. A
   * larger value is committed alone.
   *
   * @default false
   */
  readonly fitsMessage?: boolean;
}

/** The maximum number of values that may wait for a commit. */
const MAX_WAITING = 100_000;

/**
 * Batches values with group commit (DeWitt et al., SIGMOD 1984). Values that
 * arrive during a commit share the next commit. If a commit costs the same for
 * one value as for many, as a write to a store does, throughput grows with the
 * load. A value that arrives while no commit is running is committed
 * immediately. Values keep their order, and a failed commit is not retried.
 * Only one commit runs at a time, unless `options` allows more.
 *
 * At most 100,000 values can wait. Further values are rejected with
 * {@linkcode ErrorCode.temporarilyUnavailable}.
 *
 * @example
 * ```ts
 * import { groupCommit, type Node, run } from "glomers";
 *
 * function log(node: Node): void {
 *   let written = 0;
 *   const write = groupCommit(node, 10, async (group: readonly unknown[]) => {
 *     await node.linKv.write(`log/${written++}`, group);
 *   });
 *
 *   node.serve("broadcast", {
 *     topology: () => ({ type: "topology_ok" }),
 *     read: () => ({ type: "read_ok", messages: [] }),
 *     broadcast: async ({ message }) => {
 *       await write(message);
 *       return { type: "broadcast_ok" };
 *     },
 *   });
 * }
 *
 * if (import.meta.main) await run(log);
 * ```
 *
 * @param interval the minimum time between the starts of two commits, in ms
 * @param commit commits a nonempty group of values, given in order of arrival.
 * It may resolve to an array with one result per value. Its second argument
 * distinguishes concurrent commits. It is the lowest index, starting at 0, that
 * no other running commit is using.
 * @returns a function that commits a value. Its promise resolves to the value's
 * result or rejects with the error that `commit` threw.
 */
export function groupCommit<T>(
  node: Node,
  interval: number,
  commit: (group: readonly T[], place: number) => Promise<void>,
  options?: GroupCommitOptions,
): (value: T) => Promise<void>;
/** Batches values with group commit, and returns a result for each value. */
export function groupCommit<T, R>(
  node: Node,
  interval: number,
  commit: (group: readonly T[], place: number) => Promise<readonly R[]>,
  options?: GroupCommitOptions,
): (value: T) => Promise<R>;
export function groupCommit<T, R>(
  node: Node,
  interval: number,
  commit: (group: readonly T[], place: number) => Promise<readonly R[] | void>,
  options: GroupCommitOptions = {},
): (value: T) => Promise<R | void> {
  const { patience = Infinity, window = Infinity, fitsMessage } = options;
  let waiting: Waiting<T, R | void>[] = [];
  let isCommitting = false;
  const inFlight = new Map<number, Promise<void>>();

  async function commitGroup(place: number): Promise<void> {
    const group = waiting;
    waiting = [];
    try {
      if (fitsMessage) {
        const [first] = inBatches(group, ({ value }) => value);
        waiting = group.splice(first.length);
      }
      const results = await commit(group.map(({ value }) => value), place);
      if (results && results.length !== group.length) {
        const text = `${results.length} results for ${group.length} values`;
        throw new TypeError(
          `commit must return one result per value, got ${text}`,
        );
      }
      group.forEach(({ resolve }, i) => resolve(results?.[i]));
    } catch (error) {
      for (const { reject } of group) reject(error);
    }
  }

  async function commitAll(): Promise<void> {
    isCommitting = true;
    while (waiting.length > 0) {
      const intervalElapsed = node.sleep(interval);
      let place = 0;
      while (inFlight.has(place)) place++;
      const end = commitGroup(place).then(() => void inFlight.delete(place));
      inFlight.set(place, end);
      if (patience === Infinity) await end;
      else await Promise.race([end, node.sleep(patience)]);
      while (inFlight.size >= window) await Promise.race(inFlight.values());
      await intervalElapsed;
    }
    isCommitting = false;
  }

  return (value) =>
    new Promise((resolve, reject) => {
      if (waiting.length >= MAX_WAITING) {
        const text =
          `${MAX_WAITING} values are already waiting to be committed`;
        throw new RpcError(ErrorCode.temporarilyUnavailable, text);
      }
      waiting.push({ value, resolve, reject });
      if (!isCommitting) commitAll();
    });
}
