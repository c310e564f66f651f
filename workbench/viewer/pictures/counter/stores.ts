/** The contents of the key-value stores in a counter's run. @module */
import { sameJson } from "@glomers/common";
import {
  JournalView,
  StoreLog,
  type StoreRequest,
} from "@glomers/analysis/queries";
import { type RunDocument } from "@glomers/analysis";
import { countUntil, latestAt, type TimelineItem } from "../parts/timeline.ts";
import { keyText, valueText } from "../parts/value_text.ts";

interface Update extends TimelineItem {
  readonly executed: StoreRequest;
}

/** A key of a store, with its updates in the order of execution. */
export interface StoredKey {
  readonly store: string;
  readonly location: string;
  readonly name: string;
  readonly updates: readonly Update[];
}

export interface StoreNow {
  readonly name: string;
  readonly rows: readonly StoreRow[];
  /** A remark on what the rows omit. */
  readonly remark?: string;
}

interface StoreRow {
  readonly location: string;
  readonly key: string;
  readonly value: string;
}

/** Returns whether a read returned a value that had been replaced. */
export function isStale({ value, previous }: StoreRequest): boolean {
  return previous !== undefined && !sameJson(value, previous.value);
}

export class Stores {
  /**
   * The keys that make up the counter. If any key is read, this omits the keys
   * that are never read, such as those that only force a fresh view of seq-kv.
   */
  readonly keys: readonly StoredKey[];
  readonly #keysByStore: ReadonlyMap<string, readonly StoredKey[]>;
  readonly #requests: ReadonlyMap<string, readonly StoreRequest[]>;

  constructor(private readonly run: RunDocument) {
    const { requests, updates } = StoreLog.of(run);
    const used = new Set(
      requests.filter(({ type }) => type !== "write")
        .map(({ location }) => location),
    );
    const relevant = updates.filter(({ location }) =>
      used.size === 0 || used.has(location)
    );
    this.keys = [...Map.groupBy(relevant, ({ location }) => location)].map((
      [location, ofKey],
    ) => ({
      store: ofKey[0].store,
      location,
      name: keyText(ofKey[0].key),
      updates: ofKey.map((executed) => ({
        time: executed.reply.sent,
        executed,
      })),
    }));
    this.#keysByStore = Map.groupBy(this.keys, ({ store }) => store);
    this.#requests = Map.groupBy(requests, ({ store }) => store);
  }

  /** Returns the number of keys that a store holds by the end of the run. */
  countKeys(store: string): number {
    return this.#keysByStore.get(store)?.length ?? 0;
  }

  /**
   * Returns a store's contents. If the keys do not fit, returns the key in
   * focus and the most recently updated keys.
   */
  at(name: string, time: number, maxRows: number, focus?: string): StoreNow {
    const keys = this.#keysByStore.get(name) ?? [];
    const fits = keys.length <= maxRows;
    const candidates = keys
      .filter(({ updates }) => fits || countUntil(updates, time) > 0)
      .map((key) => ({ key, latest: latestAt(key.updates, time) }));
    const rows = candidates
      .toSorted((a, b) =>
        Number(b.key.location === focus) - Number(a.key.location === focus) ||
        (b.latest?.time ?? 0) - (a.latest?.time ?? 0)
      )
      .slice(0, maxRows)
      .map(({ key, latest }) => ({
        location: key.location,
        key: key.name,
        value: valueText(latest?.executed.value),
      }))
      .sort((a, b) => a.key.localeCompare(b.key, "en", { numeric: true }));
    const omitted = candidates.length - rows.length;
    return { name, rows, remark: this.#remark(name, rows.length, omitted) };
  }

  #remark(store: string, shown: number, omitted: number): string | undefined {
    if (omitted > 0) return `and ${omitted} more`;
    // The replicas of lww-kv may disagree, so the store has no single value.
    if (shown > 0) return store === "lww-kv" ? "last write" : undefined;
    const isKnown = this.#requests.has(store) &&
      JournalView.of(this.run).isComplete;
    return isKnown ? "empty" : "no data";
  }
}
