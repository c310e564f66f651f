/**
 * The invariant of consensus: a decision is the same on every node and never
 * changes. A decision may be an entry of a log, or the leader of a term.
 *
 * @module
 */
import { canonicalJson, truncate } from "@glomers/common";
import { type Invariant } from "../invariant.ts";
import { MapWatcher } from "../map_watcher.ts";

/** The values that a node considers final, by a key such as a log index. */
type Decisions = ReadonlyMap<unknown, unknown>;

/** The number of characters of a value that a finding shows. */
const MAX_SHOWN = 200;

export class DecidedInvariant implements Invariant<Decisions> {
  readonly #watchers = new Map<string, MapWatcher<unknown, unknown>>();
  /** The first decision for each key, which outlives the node that made it. */
  readonly #first = new Map<string, { by: string; text: string }>();

  revealed(id: string, decisions: Decisions): void {
    this.#watchers.set(id, new MapWatcher(decisions));
  }

  killed(id: string): void {
    this.#watchers.delete(id);
  }

  check(id: string): string | undefined {
    for (const [key, value] of this.#watchers.get(id)?.take() ?? []) {
      const name = typeof key === "string" ? key : canonicalJson(key);
      const text = canonicalJson(value);
      const first = this.#first.getOrInsert(name, { by: id, text });
      if (first.text === text) continue;
      return `${id} decided ${truncate(text, MAX_SHOWN)} for ${name}, but ` +
        `${first.by} had decided ${truncate(first.text, MAX_SHOWN)}`;
    }
    return undefined;
  }
}
