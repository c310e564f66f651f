/**
 * The invariants of `beyond/list_append.ts` under all of its consistency
 * models.
 *
 * - **Lists**: each node's list only grows and is a prefix of one common list.
 *   At the end of the run, every acknowledged append is either in that list or
 *   still in flight, and no element appears more times than it was appended.
 * - **Registers**: a node never replaces a write with an earlier write, and all
 *   nodes store the same value for a given key and timestamp.
 *
 * Keys that are used both as a list and as a register are ignored.
 *
 * @module
 */
import { canonicalJson } from "@glomers/maelstrom";
import { counted, sameJson } from "@glomers/common";
import { type History, pairs } from "@glomers/checkers/history";
import { type Invariant } from "../invariant.ts";

/** `["r", key, null]`, `["append", key, element]` or `["w", key, value]`. */
export type ListOperation = [f: string, key: unknown, value: unknown];
export type ListStamp = [time: number, origin: string];

/**
 * The state that a node exposes. Its fields are documented in
 * `beyond/list_append.ts`.
 */
export interface Revealed {
  readonly isLasting: boolean;
  readonly unsettled: {
    readonly stamp: ListStamp;
    readonly op: ListOperation;
  }[];
  came?(write: ListOperation, visible: unknown, version?: ListStamp): void;
}

/** A register's value, and the timestamp of its write. */
interface Version {
  readonly stamp: ListStamp;
  readonly value: unknown;
}

/**
 * Compares two timestamps. It does not reuse the node program's comparison
 * function, because that function may itself contain a bug.
 */
const isBefore = ([a, x]: ListStamp, [b, y]: ListStamp): boolean =>
  a < b || a === b && x < y;

export class ListsInvariant implements Invariant<Revealed> {
  readonly #nodes = new Map<string, Revealed>();
  /**
   * The kind of write that each key has received, or "mixed" if the key has
   * received more than one kind.
   */
  readonly #kinds = new Map<string, string>();
  /** The longest list that has been seen on any node, by key. */
  readonly #lists = new Map<string, readonly unknown[]>();
  /** The latest write that has been seen on any node, by key. */
  readonly #latest = new Map<string, Version>();
  /**
   * Whether a node without durable storage has been killed. Its appends may
   * then be lost, so lists are no longer checked.
   */
  #hasLostAppends = false;
  #problem: string | undefined;

  revealed(id: string, state: Revealed): void {
    this.#nodes.set(id, state);
    const lengths = new Map<string, number>();
    const stamps = new Map<string, ListStamp>();
    state.came = (write, visible, stamp) => {
      const name = canonicalJson(write[1]);
      if (!this.#shouldCheck(name, write, stamp)) return;
      this.#problem ??= write[0] === "append"
        ? this.#findInList(id, name, visible, lengths)
        : stamp && this.#findInRegister(id, name, visible, stamp, stamps);
    };
  }

  killed(id: string): void {
    if (this.#nodes.get(id)?.isLasting === false) this.#hasLostAppends = true;
    this.#nodes.delete(id);
  }

  check(): string | undefined {
    return this.#problem;
  }

  #shouldCheck(name: string, [f]: ListOperation, stamp?: ListStamp): boolean {
    const kind = stamp?.[1] === "" ? `${f} in the log` : f;
    if (this.#kinds.getOrInsert(name, kind) === kind) return true;
    this.#kinds.set(name, "mixed");
    return false;
  }

  #findInList(
    id: string,
    name: string,
    visible: unknown,
    lengths: Map<string, number>,
  ): string | undefined {
    if (this.#hasLostAppends) return undefined;
    if (!Array.isArray(visible)) {
      return `the value of key ${name} on ${id} is not a list`;
    }
    const before = lengths.get(name) ?? 0;
    lengths.set(name, visible.length);
    if (visible.length < before) {
      return `${id} shortened the list of key ${name} from length ${before} to ${visible.length}`;
    }
    const longest = this.#lists.get(name) ?? [];
    const length = Math.min(visible.length, longest.length);
    for (let i = 0; i < length; i++) {
      if (sameJson(visible[i], longest[i])) continue;
      return `${id} has ${canonicalJson(visible[i])} as element ${i} of key ` +
        `${name}, but that element was previously ${canonicalJson(longest[i])}`;
    }
    if (visible.length > longest.length) this.#lists.set(name, visible);
    return undefined;
  }

  #findInRegister(
    id: string,
    name: string,
    value: unknown,
    stamp: ListStamp,
    stamps: Map<string, ListStamp>,
  ): string | undefined {
    const before = stamps.get(name);
    stamps.set(name, stamp);
    if (before && isBefore(stamp, before)) {
      return `${id} replaced the write to key ${name} that has timestamp ${before} ` +
        `with an earlier write that has timestamp ${stamp}`;
    }
    const latest = this.#latest.get(name);
    if (latest === undefined || isBefore(latest.stamp, stamp)) {
      this.#latest.set(name, { stamp, value });
      return undefined;
    }
    if (isBefore(stamp, latest.stamp) || sameJson(value, latest.value)) {
      return undefined;
    }
    return `${id} has ${
      canonicalJson(value)
    } for key ${name} at timestamp ${stamp}, ` +
      `but the value for that timestamp was previously ${
        canonicalJson(latest.value)
      }`;
  }

  end(history: History): string | undefined {
    if (this.#hasLostAppends) return undefined;
    const appends = new Appends(history);
    const unsettled = new Set(
      [...this.#nodes.values()].flatMap((node) =>
        node.unsettled.map(({ op: [, key, value] }) =>
          canonicalJson([key, value])
        )
      ),
    );
    for (const [name, list] of this.#lists) {
      for (const element of list) appends.shown(name, element);
    }
    return appends.problem(unsettled);
  }
}

/** Counts how many times each element was appended to each key. */
class Appends {
  readonly #registers = new Set<string>();
  readonly #counts = new Map<
    string,
    { readonly key: string; asked: number; acknowledged: number; shown: number }
  >();

  constructor(history: History) {
    for (const { invoke, complete } of pairs(history)) {
      if (invoke.f !== "txn" || complete?.type === "fail") continue;
      for (const [f, key, value] of invoke.value as ListOperation[]) {
        if (f === "w") this.#registers.add(canonicalJson(key));
        if (f !== "append") continue;
        const count = this.#countOf(canonicalJson(key), value);
        count.asked++;
        if (complete?.type === "ok") count.acknowledged++;
      }
    }
  }

  #countOf(key: string, element: unknown) {
    return this.#counts.getOrInsertComputed(
      `[${key},${canonicalJson(element)}]`,
      () => ({ key, asked: 0, acknowledged: 0, shown: 0 }),
    );
  }

  shown(key: string, element: unknown): void {
    this.#countOf(key, element).shown++;
  }

  problem(unsettled: ReadonlySet<string>): string | undefined {
    for (
      const [name, { key, asked, acknowledged, shown: visible }] of this.#counts
    ) {
      if (this.#registers.has(key)) continue;
      if (visible > asked) {
        return `${name} appears ${counted(visible, "time")}, but was appended ${
          counted(asked, "time")
        }`;
      }
      if (visible < acknowledged && !unsettled.has(name)) {
        return `the append of ${name} was acknowledged, but no node has it`;
      }
    }
    return undefined;
  }
}
