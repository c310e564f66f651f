/**
 * Detects the narrow windows on which a run focuses. They are inferred from
 * messages and disk syncs, so they exist for every kind of node.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";

/** The time after an input within which a message is a reaction to it, in ms. */
const REACTION_TIME = 1;

export class Windows {
  /** The time at which the last of each node's syncs completes. */
  readonly #syncEnds = new Map<string, number>();
  /** The time at which each node last received a message. */
  readonly #receipts = new Map<string, number>();
  /** The time at which a timer last made each node send a message. */
  readonly #timers = new Map<string, number>();
  /** The number of windows so far, by the shape of their message. */
  readonly #counts = new Map<number, number>();

  constructor(private readonly random: Random) {}

  onReceive(node: string, now: number): void {
    this.#receipts.set(node, now);
  }

  onSync(node: string, end: number): void {
    this.#syncEnds.set(node, Math.max(end, this.#syncEnds.get(node) ?? 0));
  }

  isSyncing(node: string, now: number): boolean {
    return (this.#syncEnds.get(node) ?? 0) > now;
  }

  /** Returns whether only a timer can have caused what a node does now. */
  isInTimer(node: string, now: number): boolean {
    const lastInput = Math.max(
      this.#receipts.get(node) ?? 0,
      this.#syncEnds.get(node) ?? 0,
    );
    return now > lastInput + REACTION_TIME;
  }

  /**
   * Records that a node's timer has fired. Returns either the current time, or
   * the time just before the timer fires again if it is periodic.
   */
  aroundTimer(node: string, now: number): number {
    const period = now - (this.#timers.get(node) ?? now);
    this.#timers.set(node, now);
    return this.random.pick([now, now + Math.max(0, period - REACTION_TIME)]);
  }

  /**
   * Decides whether to use the window that a message has opened. The chance
   * falls with each window of the same shape, so that frequent messages leave
   * time for rare ones.
   */
  selects(shape: number): boolean {
    const count = (this.#counts.get(shape) ?? 0) + 1;
    this.#counts.set(shape, count);
    return this.random.chance(1 / (count + 1));
  }
}
