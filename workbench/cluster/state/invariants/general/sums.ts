/**
 * The invariants of a replicated counter, as in `counter.ts`. Each node owns a
 * versioned sum of the `add` operations that it accepted, and stores the newest
 * known version of every other node's sum.
 *
 * A node must never replace a sum with an older version, and a given version
 * must have the same value on all nodes. At the end of the run, some node must
 * store the newest version of each sum, and that version must include every
 * `add` that the sum's owner acknowledged.
 *
 * @module
 */
import { type History, pairs } from "@glomers/checkers/history";
import { type Invariant } from "../invariant.ts";

/** A sum with its version number. */
type Sum = readonly [version: number, total: number | bigint, ...unknown[]];

/** The sums, keyed by the node that accepted the adds. */
export type RevealedSums = ReadonlyMap<string, Sum>;

export class SumsInvariant implements Invariant<RevealedSums> {
  readonly #nodes = new Map<
    string,
    { readonly sums: RevealedSums; readonly seen: Map<string, Sum> }
  >();
  /**
   * The newest version of each sum that has been seen on any node, by owner.
   */
  readonly #newest = new Map<string, Sum>();

  revealed(id: string, sums: RevealedSums): void {
    this.#nodes.set(id, { sums, seen: new Map() });
  }

  killed(id: string): void {
    this.#nodes.delete(id);
  }

  check(id: string): string | undefined {
    const node = this.#nodes.get(id);
    if (node === undefined) return undefined;
    const { sums, seen } = node;
    if (sums.size < seen.size) return `${id} lost the sum of a node`;
    for (const [owner, sum] of sums) {
      const before = seen.get(owner);
      if (before === sum) continue;
      seen.set(owner, sum);
      if (before && sum[0] < before[0]) {
        return `${id} replaced version ${
          before[0]
        } of ${owner}'s sum with version ${sum[0]}`;
      }
      const newest = this.#newest.get(owner);
      if (newest === undefined || sum[0] > newest[0]) {
        this.#newest.set(owner, sum);
      } else if (sum[0] === newest[0] && sum[1] !== newest[1]) {
        return `${id} has ${sum[1]} as version ${sum[0]} of ${owner}'s sum, ` +
          `but that version previously had the value ${newest[1]}`;
      }
    }
    return undefined;
  }

  end(history: History): string | undefined {
    for (const [owner, [version]] of this.#newest) {
      const isKnown = this.#nodes.values().some(({ sums }) =>
        (sums.get(owner)?.[0] ?? 0) >= version
      );
      if (!isKnown) return `no node has version ${version} of ${owner}'s sum`;
    }
    for (const [owner, { least, most }] of boundsOf(history)) {
      const total = this.#newest.get(owner)?.[1] ?? 0;
      if (total >= least && total <= most) continue;
      return `${owner}'s sum is ${total}, but its adds total ` +
        (least === most ? least : `${least} to ${most}`);
    }
    return undefined;
  }
}

/**
 * Returns the lowest and highest possible value of each node's sum. The bounds
 * can differ because an `add` with an indeterminate outcome may or may not have
 * taken effect.
 */
function boundsOf(history: History) {
  const bounds = new Map<string, { least: number; most: number }>();
  for (const { invoke, complete } of pairs(history)) {
    if (invoke.f !== "add" || invoke.node === undefined) continue;
    if (complete?.type === "fail") continue;
    const bound = bounds.getOrInsertComputed(
      invoke.node,
      () => ({ least: 0, most: 0 }),
    );
    const delta = Number(invoke.value);
    const isSure = complete?.type === "ok";
    if (isSure || delta < 0) bound.least += delta;
    if (isSure || delta > 0) bound.most += delta;
  }
  return bounds;
}
