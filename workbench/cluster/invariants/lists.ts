/**
 * What nodes of `beyond/list_append.ts` show, on every rung of its ladder.
 *
 * - **Lists**: all nodes show beginnings of one list, and a node's only grows.
 *   In the end, what was acknowledged is in it or on its way, and nothing is in
 *   it more often than it was appended.
 * - **Registers**: a node's never goes back to an earlier write, and one place in
 *   the order of writes has one value everywhere.
 *
 * Keys that are sometimes a list and sometimes a register are left out.
 *
 * @module
 */
import { canonicalJson } from "../../../lib/maelstrom.ts";
import { sameJson } from "../../../checkers/util/json.ts";
import { type History, pairs } from "../../../checkers/history.ts";
import { type Invariant } from "./invariant.ts";

/** `["r", key, null]`, `["append", key, element]` or `["w", key, value]`. */
export type Op = [f: string, key: unknown, value: unknown];
export type Stamp = [time: number, origin: string];

/** What a node reveals; the program says what it means. */
export interface Revealed {
  readonly isLasting: boolean;
  readonly unsettled: { readonly stamp: Stamp; readonly op: Op }[];
  came?(write: Op, shown: unknown, version?: Stamp): void;
}

/** A register's value, and the place of its write. */
interface Version {
  readonly stamp: Stamp;
  readonly value: unknown;
}

/** Whether a place is before another: a program may be wrong about its own. */
const isBefore = ([a, x]: Stamp, [b, y]: Stamp): boolean =>
  a < b || a === b && x < y;

export class ListsInvariant implements Invariant<Revealed> {
  readonly #nodes = new Map<string, Revealed>();
  /** By key: what writes to it are, or "mixed". */
  readonly #kinds = new Map<string, string>();
  /** By key, the longest list that any node showed. */
  readonly #lists = new Map<string, readonly unknown[]>();
  /** By key, the latest write that any node showed. */
  readonly #latest = new Map<string, Version>();
  /** A killed node has forgotten appends that others may still wait for. */
  #isForgotten = false;
  #problem: string | undefined;

  revealed(id: string, state: Revealed): void {
    this.#nodes.set(id, state);
    const lengths = new Map<string, number>();
    const stamps = new Map<string, Stamp>();
    state.came = (write, shown, stamp) => {
      const name = canonicalJson(write[1]);
      if (!this.#isJudged(name, write, stamp)) return;
      this.#problem ??= write[0] === "append"
        ? this.#findInList(id, name, shown, lengths)
        : stamp && this.#findInRegister(id, name, shown, stamp, stamps);
    };
  }

  killed(id: string): void {
    if (this.#nodes.get(id)?.isLasting === false) this.#isForgotten = true;
    this.#nodes.delete(id);
  }

  check(): string | undefined {
    return this.#problem;
  }

  #isJudged(name: string, [f]: Op, stamp?: Stamp): boolean {
    const kind = stamp?.[1] === "" ? `${f} in the log` : f;
    if (this.#kinds.getOrInsert(name, kind) === kind) return true;
    this.#kinds.set(name, "mixed");
    return false;
  }

  #findInList(
    id: string,
    name: string,
    shown: unknown,
    lengths: Map<string, number>,
  ): string | undefined {
    if (this.#isForgotten) return undefined;
    if (!Array.isArray(shown)) return `${id} shows no list for key ${name}`;
    const before = lengths.get(name) ?? 0;
    lengths.set(name, shown.length);
    if (shown.length < before) {
      return `${id} shows ${shown.length} elements of key ${name}, after ` +
        `${before}`;
    }
    const longest = this.#lists.get(name) ?? [];
    const length = Math.min(shown.length, longest.length);
    for (let i = 0; i < length; i++) {
      if (sameJson(shown[i], longest[i])) continue;
      return `${id} shows ${canonicalJson(shown[i])} as element ${i} of key ` +
        `${name}, where ${canonicalJson(longest[i])} was shown before`;
    }
    if (shown.length > longest.length) this.#lists.set(name, shown);
    return undefined;
  }

  #findInRegister(
    id: string,
    name: string,
    value: unknown,
    stamp: Stamp,
    stamps: Map<string, Stamp>,
  ): string | undefined {
    const before = stamps.get(name);
    stamps.set(name, stamp);
    if (before && isBefore(stamp, before)) {
      return `${id} shows the write at ${stamp} to key ${name}, after the one ` +
        `at ${before}`;
    }
    const latest = this.#latest.get(name);
    if (latest === undefined || isBefore(latest.stamp, stamp)) {
      this.#latest.set(name, { stamp, value });
      return undefined;
    }
    if (isBefore(stamp, latest.stamp) || sameJson(value, latest.value)) {
      return undefined;
    }
    return `${id} shows ${canonicalJson(value)} for the write at ${stamp} to ` +
      `key ${name}, where ${canonicalJson(latest.value)} was shown before`;
  }

  end(history: History): string | undefined {
    if (this.#isForgotten) return undefined;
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

/** How often each element was appended to each key. */
class Appends {
  readonly #registers = new Set<string>();
  readonly #counts = new Map<
    string,
    { readonly key: string; asked: number; acknowledged: number; shown: number }
  >();

  constructor(history: History) {
    for (const { invoke, complete } of pairs(history)) {
      if (invoke.f !== "txn" || complete?.type === "fail") continue;
      for (const [f, key, value] of invoke.value as Op[]) {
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
    for (const [name, { key, asked, acknowledged, shown }] of this.#counts) {
      if (this.#registers.has(key)) continue;
      if (shown > asked) {
        return `${name} was appended ${asked} times, and is shown ${shown} times`;
      }
      if (shown < acknowledged && !unsettled.has(name)) {
        return `the append of ${name} was acknowledged, and no node has it`;
      }
    }
    return undefined;
  }
}
