/**
 * Decides which configuration the search expands next. The order affects only
 * the running time, because every configuration is expanded eventually.
 *
 * An indeterminate operation is possible in almost every state. A depth-first
 * search that meets a dead end would therefore try every subset of these
 * operations before it reconsidered an earlier choice. To avoid this, the
 * agenda sorts its work into tiers. The more a configuration has assumed about
 * indeterminate operations without getting further than any other, the higher
 * its tier is. Each tier is searched depth-first, and the tiers take turns.
 * Likely orders are thus revised far back while unlikely ones are tried only
 * near the dead end.
 *
 * @module
 */
import { type Configurations, NONE } from "./configurations.ts";

/** The number of tiers in a history with indeterminate operations. */
const TIERS = 16;

/**
 * The number of turns by which each tier leads the next one, counted from the
 * last time that the search reached a new level.
 */
const HEAD_START = 16;

/** The open configurations, which are waiting for a visit. */
export class Agenda {
  readonly #seen: Configurations;
  readonly #levels: number;
  /**
   * The heads of linked lists of configurations. Each tier has two lists per
   * level: one for later visits, followed by one for first visits.
   */
  readonly #heads: Int32Array;
  /** For each tier, the number of open configurations. */
  readonly #counts: Int32Array;
  /** For each tier, an index in `#heads` above which its lists are empty. */
  readonly #tops: Int32Array;
  /** For each tier, its turns since the search last reached a new level. */
  readonly #turns: Int32Array;
  #deepest = 0;
  /** The tier of the configuration that was last taken. */
  #tier = 0;

  constructor(seen: Configurations, levels: number, hasIndeterminate: boolean) {
    const tiers = hasIndeterminate ? TIERS : 1;
    this.#seen = seen;
    this.#levels = levels;
    this.#heads = new Int32Array(2 * levels * tiers).fill(NONE);
    this.#counts = new Int32Array(tiers);
    this.#tops = new Int32Array(tiers);
    this.#turns = new Int32Array(tiers);
  }

  /**
   * Schedules a visit to a configuration. The visit belongs to the tier of the
   * current visit, or to the lowest tier if no configuration has reached this
   * level before.
   *
   * @param visit the number of earlier visits
   * @param isDemoted whether the visit belongs to the next higher tier instead
   */
  add(id: number, visit: number, isDemoted = false): void {
    const level = this.#seen.level(id);
    let tier = this.#tier;
    if (isDemoted && tier + 1 < this.#counts.length) tier++;
    if (level > this.#deepest) {
      this.#deepest = level;
      this.#turns.fill(0);
      tier = 0;
    }
    const at = 2 * (tier * this.#levels + level) + (visit === 0 ? 1 : 0);
    this.#seen.setOpen(id, visit, this.#heads[at]);
    this.#heads[at] = id;
    if (this.#counts[tier]++ === 0 || at > this.#tops[tier]) {
      this.#tops[tier] = at;
    }
  }

  /** Removes the next configuration. Returns `NONE` if there is none. */
  take(): number {
    let tier = NONE;
    let least = Infinity;
    for (let i = 0; i < this.#counts.length && i * HEAD_START < least; i++) {
      const turns = this.#turns[i] + i * HEAD_START;
      if (this.#counts[i] === 0 || turns >= least) continue;
      tier = i;
      least = turns;
    }
    if (tier === NONE) return NONE;
    let at = this.#tops[tier];
    while (this.#heads[at] === NONE) at--;
    const id = this.#heads[at];
    this.#heads[at] = this.#seen.nextOpen(id);
    this.#tops[tier] = at;
    this.#counts[tier]--;
    this.#turns[tier]++;
    this.#tier = tier;
    return id;
  }
}
