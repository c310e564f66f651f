/**
 * Lets a busy writer of a shared log write for the writers that lose to it.
 *
 * @module
 */
import { type Node } from "../node/node.ts";
import { type Timer } from "../node/runtime.ts";
import { type Shape } from "../protocol/shapes.ts";
import { inBatches } from "../protocol/sizes.ts";
import { elapsed } from "./elapsed.ts";

/** How long writers help after a call for help, in ms. */
const HELP_PERIOD = 10_000;
/** The mean time between a helper's reads, in ms, which bounds their cost. */
const READ_INTERVAL = 5;
const retry = { retry: true };

interface HelpingOptions<B> {
  readonly batches: Shape<B[]>;
  /** Removes the batches that are applied or repeated. */
  readonly unapplied: (batches: readonly B[]) => B[];
  /** Puts a call for help into the log, where every writer finds it. */
  readonly call: () => Promise<void>;
  readonly write: (batches: B[]) => Promise<unknown>;
}

/**
 * The winner of a slot learns of it first, so it can win every later slot too.
 * A loser therefore announces its batches in lin-kv, which no partition hides,
 * and the winner writes them (Herlihy, "Wait-Free Synchronization", 1991).
 * Writers read announcements only after a call, so a lone writer pays nothing.
 */
export class Helping<B> {
  #announced: B[] = [];
  /** The time at which this node last found a call in the log, in ms. */
  #calledAt = -Infinity;
  /** The time at which it last found a call or may have missed one, in ms. */
  #helpsSince = -Infinity;
  #isCalling = false;
  #pause: Timer | undefined;

  /** @param prefix the start of the key of each node's announcement */
  constructor(
    private readonly node: Node,
    private readonly prefix: string,
    private readonly options: HelpingOptions<B>,
  ) {}

  onCall(): void {
    this.#calledAt = this.#helpsSince = this.node.now();
  }

  /** Records that this node has skipped slots, which may have held a call. */
  onSkip(): void {
    this.#helpsSince = this.node.now();
  }

  /**
   * Announces batches, and renews the call well before it expires. A call counts
   * only once the log has reached it, because the log may slow down before that.
   */
  async ask(batches: readonly B[]): Promise<void> {
    const { node: { id, linKv }, options } = this;
    this.#announced = options.unapplied([...this.#announced, ...batches]);
    if (this.#announced.length === 0) return;
    const [oldest] = inBatches(this.#announced);
    linKv.write(this.prefix + id, oldest, retry);
    if (
      this.#isCalling || elapsed(this.node, this.#calledAt) < HELP_PERIOD / 2
    ) {
      return;
    }
    this.#isCalling = true;
    await options.call().finally(() => this.#isCalling = false);
  }

  /** Writes the batches that peers have announced, if one has called for help. */
  help(): void {
    const { node } = this;
    if (this.#pause || elapsed(node, this.#helpsSince) > HELP_PERIOD) return;
    const pause = READ_INTERVAL * node.ids.length;
    this.#pause = node.after(pause, () => this.#pause = undefined);
    for (const peer of node.peers) this.#writeFor(peer);
  }

  async #writeFor(peer: string): Promise<void> {
    const { node: { linKv }, options: { batches, unapplied, write } } = this;
    const value = await linKv.readOr(this.prefix + peer, [], undefined, retry);
    if (batches.test(value) && unapplied(value).length > 0) await write(value);
  }
}
