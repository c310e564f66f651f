/** Computes the contents of the counter picture at a point in time. @module */
import { type Finding } from "@glomers/checkers/findings";
import { type StoreRequest } from "@glomers/analysis/queries";
import { ROUNDING, type RunDocument } from "@glomers/analysis";
import { countUntil } from "../parts/timeline.ts";
import { valueText } from "../parts/value_text.ts";
import { Activities, formatSum } from "./activity.ts";
import { type LostUpdate, lostUpdatesOf } from "./lost_updates.ts";
import { type StoredKey, Stores } from "./stores.ts";
import { CounterTraffic } from "./counter_traffic.ts";

export interface CounterCallout {
  readonly loss: LostUpdate;
  /** The state of the update that is lost. */
  readonly phase: "pending" | "stored" | "overwritten";
  readonly title: string;
  readonly text: string;
}

/** One of the successive values of a key. */
export interface HistoryEntry {
  /** The time relative to the playhead: `before`, `now` or `in 3 ms`. */
  readonly when: string;
  readonly tense: "past" | "present" | "future";
  readonly value: string;
  readonly isLost: boolean;
  readonly remark: string;
}

export interface KeyHistory {
  readonly store: string;
  readonly key: string;
  readonly entries: readonly HistoryEntry[];
  /** The value that the key would have if the update had not been lost. */
  readonly expected?: { readonly value: number; readonly sum: string };
}

/** How long a callout remains after the overwrite, in message flights. */
const CALLOUT_LINGER = 4;
/** The number of values in a key's history. */
const HISTORY_LENGTH = 4;
const MS_PER_SECOND = 1000;

const timeOf = ({ reply }: StoreRequest): number => reply.sent;

export class CounterRun {
  static readonly #cache = new WeakMap<RunDocument, CounterRun>();

  /** Returns the cached instance for this run. */
  static of(run: RunDocument): CounterRun {
    return CounterRun.#cache.getOrInsertComputed(
      run,
      () => new CounterRun(run),
    );
  }

  readonly stores: Stores;
  readonly traffic: CounterTraffic;
  readonly activities: Activities;
  readonly losses: readonly LostUpdate[];
  readonly #lossByVictim: ReadonlyMap<StoreRequest, LostUpdate>;

  private constructor(run: RunDocument) {
    this.stores = new Stores(run);
    this.traffic = new CounterTraffic(run);
    const { keys } = this.stores;
    this.activities = new Activities(run, keys.length > 1);
    this.losses = lostUpdatesOf(run, new Set(keys.map((key) => key.location)));
    this.#lossByVictim = new Map(
      this.losses.map((loss) => [loss.victim, loss]),
    );
  }

  /**
   * Returns the lost update that is in progress or has just occurred. If there
   * are several, prefers the one that `finding` describes.
   */
  calloutAt(time: number, finding?: Finding): CounterCallout | undefined {
    const { flight } = this.traffic;
    const current = this.losses.filter(({ victim, overwrite, basis }) => {
      const first = Math.min(
        victim.request.sent,
        basis?.reply.sent ?? overwrite.request.sent,
      );
      return time >= first - flight &&
        time < timeOf(overwrite) + CALLOUT_LINGER * flight;
    });
    const loss =
      current.find(({ overwrite }) =>
        finding?.messages.includes(overwrite.reply.id)
      ) ?? current.find(({ overwrite }) => time < timeOf(overwrite)) ??
        current.at(-1);
    return loss && calloutOf(loss, time);
  }

  /**
   * Returns the values of one key around a point in time. Returns undefined if
   * the counter has several keys and none of them loses an update.
   */
  historyAt(time: number, callout?: CounterCallout): KeyHistory | undefined {
    const key = this.#keyInFocus(callout);
    if (key === undefined) return undefined;
    const { updates } = key;
    // Version 0 is the missing key, and version n is the result of update n.
    const now = countUntil(updates, time);
    const lastNeeded = callout === undefined
      ? 0
      : countUntil(updates, timeOf(callout.loss.overwrite));
    const first = Math.max(
      0,
      Math.min(now - 1, updates.length + 1 - HISTORY_LENGTH),
      Math.min(now, lastNeeded + 1 - HISTORY_LENGTH),
    );
    const last = Math.min(updates.length, first + HISTORY_LENGTH - 1);
    const entries: HistoryEntry[] = [];
    for (let version = first; version <= last; version++) {
      const update: StoreRequest | undefined = updates[version - 1]?.executed;
      entries.push({
        ...tenseOf(version - now, update ? timeOf(update) - time : 0),
        value: valueText(update?.value),
        isLost: this.#lossByVictim.has(update),
        remark: this.#remarkOn(update),
      });
    }
    const terms = callout?.loss.expected;
    const expected = terms && {
      value: terms.reduce((a, b) => a + b),
      sum: terms.length > 1 ? formatSum(terms) : "the newer write",
    };
    return { store: key.store, key: key.name, entries, expected };
  }

  #keyInFocus(callout?: CounterCallout): StoredKey | undefined {
    const { keys } = this.stores;
    if (keys.length === 1) return keys[0];
    const loss = callout?.loss ?? this.losses.at(-1);
    return keys.find(({ location }) => location === loss?.victim.location);
  }

  #remarkOn(update: StoreRequest | undefined): string {
    if (update === undefined) return "";
    return this.#lossByVictim.has(update)
      ? "lost update"
      : `from ${update.node}`;
  }
}

function tenseOf(
  offset: number,
  delay: number,
): Pick<HistoryEntry, "when" | "tense"> {
  if (offset < 0) return { when: "before", tense: "past" };
  if (offset === 0) return { when: "now", tense: "present" };
  const when = delay < MS_PER_SECOND
    ? `in ${Math.ceil(delay)} ms`
    : `in ${(delay / MS_PER_SECOND).toFixed(1)} s`;
  return { when, tense: "future" };
}

function calloutOf(loss: LostUpdate, time: number): CounterCallout {
  const { victim, overwrite, basis } = loss;
  const { node } = overwrite;
  const lost = valueText(victim.value);
  const written = valueText(overwrite.value);
  const origin = basis === undefined
    ? `${node}'s older write of ${written}`
    : `${node}'s write of ${written}, based on a read of ${
      valueText(basis.value)
    },`;
  if (time + ROUNDING >= timeOf(overwrite)) {
    const text = `${origin} overwrote ${lost}.`;
    return { loss, phase: "overwritten", title: "An update was lost", text };
  }
  return {
    loss,
    phase: time + ROUNDING >= timeOf(victim) ? "stored" : "pending",
    title: `${victim.node}'s update will be lost`,
    text: `${origin} will overwrite ${lost}.`,
  };
}
