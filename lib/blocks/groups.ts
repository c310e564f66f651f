/**
 * Group commit: values that come one by one are committed together.
 *
 * @module
 */
import { ErrorCode, RpcError } from "../errors.ts";
import { type Node } from "../node.ts";

interface Waiting<T, R> {
  readonly value: T;
  readonly resolve: (result: R) => void;
  readonly reject: (error: unknown) => void;
}

/** How many commits may run at once. */
export interface GroupCommitOptions {
  /**
   * How long the next commit waits for this one, in ms. After that several
   * commits run at once (pipelining), and may end in any order.
   *
   * @default Infinity
   */
  readonly patience?: number;
  /** The most commits that may run at once. @default Infinity */
  readonly window?: number;
}

/** The most values that may wait for a commit. */
const MAX_WAITING = 100_000;

/**
 * Group commit (DeWitt et al., SIGMOD 1984): values that come during a commit
 * share the next one. This helps where a commit costs the same for one value
 * and for many, as a write to a store does: throughput grows with the load. A
 * value that comes while no commit is running is committed at once. Values keep
 * their order, and a failed group is not retried. Only one commit runs at a
 * time, unless `options` allow more.
 *
 * At most 100,000 values can wait, and further ones are refused with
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
 * @param interval the least time between the beginnings of two commits, in ms
 * @param commit commits a group of at least one value, in the order in which
 * they came. It may resolve to one result for each value, in the same order.
 * Its `place` is the lowest number from 0 that no running commit has.
 * @returns a function that commits a value. It resolves to the value's result,
 * or rejects with what `commit` threw.
 */
export function groupCommit<T>(
  node: Node,
  interval: number,
  commit: (group: readonly T[], place: number) => Promise<void>,
  options?: GroupCommitOptions,
): (value: T) => Promise<void>;
/** The same with a result for each value. */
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
  const { patience = Infinity, window = Infinity } = options;
  let waiting: Waiting<T, R | void>[] = [];
  let isCommitting = false;
  const underWay = new Map<number, Promise<void>>();

  async function commitGroup(place: number): Promise<void> {
    const group = waiting;
    waiting = [];
    try {
      const results = await commit(group.map(({ value }) => value), place);
      if (results && results.length !== group.length) {
        const text = `${results.length} results for ${group.length} values`;
        throw new TypeError(`a group commit must give one each, not ${text}`);
      }
      group.forEach(({ resolve }, i) => resolve(results?.[i]));
    } catch (error) {
      for (const { reject } of group) reject(error);
    }
  }

  async function commitAll(): Promise<void> {
    isCommitting = true;
    while (waiting.length > 0) {
      const rest = node.sleep(interval);
      let place = 0;
      while (underWay.has(place)) place++;
      const end = commitGroup(place).then(() => void underWay.delete(place));
      underWay.set(place, end);
      if (patience === Infinity) await end;
      else await Promise.race([end, node.sleep(patience)]);
      while (underWay.size >= window) await Promise.race(underWay.values());
      await rest;
    }
    isCommitting = false;
  }

  return (value) =>
    new Promise((resolve, reject) => {
      if (waiting.length >= MAX_WAITING) {
        const text = `${MAX_WAITING} values wait to be committed already`;
        throw new RpcError(ErrorCode.temporarilyUnavailable, text);
      }
      waiting.push({ value, resolve, reject });
      if (!isCommitting) commitAll();
    });
}
