/**
 * Selects the messages that an adversary delays, drops or duplicates.
 *
 * @module
 */
import { type MessageStep } from "../nemeses/fault_script.ts";
import { type Packet } from "../network/journal.ts";
import { type UntimedStep } from "./cluster_faults.ts";
import { type FaultPlan, type MessageFaultKind } from "./fault_plan.ts";
import { type Action } from "./tactics.ts";

/** A fault on the messages of some nodes during a period. */
export interface MessageFilter extends Pick<Action, "direction"> {
  readonly kind: MessageFaultKind;
  readonly nodes: readonly string[];
  /** The shape of the affected messages, or undefined for any shape. */
  readonly shape: number | undefined;
  /** Whether only the first matching message is affected. */
  readonly isOnce: boolean;
  /** The start and the end of the period, in ms. */
  readonly from: number;
  readonly until: number;
}

/**
 * The probability below which a series of losses is too unlikely to be part of
 * a claim about the loss rate. With a rate of 5%, it permits three in a row.
 */
const MIN_SERIES_PROBABILITY = 1e-4;

/** The active and upcoming filters of a run. */
export class MessageFaults {
  #filters: MessageFilter[] = [];
  #sent = 0;
  readonly #used = { drop: 0, duplicate: 0 };
  /** The number of consecutive drops, by sender, recipient and shape. */
  readonly #series = new Map<string, Map<string, Map<number, number>>>();

  constructor(private readonly maxShares: FaultPlan["maxShares"]) {}

  add(filter: MessageFilter): void {
    this.#filters.push(filter);
  }

  /**
   * Returns the step for a message that has just been sent, if a filter selects
   * it. A delayed message is held until the end of the filter's period.
   */
  stepFor(
    { id, src, dest }: Packet,
    shape: number,
    now: number,
  ): UntimedStep<MessageStep> | undefined {
    this.#sent++;
    if (this.#filters.some(({ until }) => until <= now)) {
      this.#filters = this.#filters.filter(({ until }) => until > now);
    }
    const seriesByShape = this.#seriesOn(src, dest);
    const series = seriesByShape.get(shape) ?? 0;
    if (series > 0) seriesByShape.delete(shape);
    const index = this.#filters.findIndex((filter) =>
      filter.from <= now && (filter.shape ?? shape) === shape &&
      filter.nodes.includes(filter.direction === "outgoing" ? src : dest) &&
      this.#isWithinClaims(filter.kind, series)
    );
    if (index < 0) return undefined;
    const { kind, isOnce, until } = this.#filters[index];
    if (isOnce) this.#filters.splice(index, 1);
    if (kind === "delay") {
      return { do: kind, message: id, by: Math.ceil(until - now) };
    }
    this.#used[kind]++;
    if (kind === "drop") seriesByShape.set(shape, series + 1);
    return { do: kind, message: id };
  }

  #seriesOn(src: string, dest: string): Map<number, number> {
    return this.#series.getOrInsertComputed(src, () => new Map())
      .getOrInsertComputed(dest, () => new Map());
  }

  /**
   * @param series the number of similar messages that were just dropped in a
   * row
   */
  #isWithinClaims(kind: MessageFaultKind, series: number): boolean {
    if (kind === "delay") return true;
    const share = this.maxShares[kind];
    if (this.#used[kind] >= share * this.#sent) return false;
    return kind === "duplicate" || series === 0 ||
      share ** (series + 1) >= MIN_SERIES_PROBABILITY;
  }
}
