/**
 * Chooses the node that writes this node's batches to a shared log.
 *
 * @module
 */
import { type Node } from "../node/node.ts";
import { type NetworkGuess } from "./network_guess.ts";

/** The shortest timeout for the owner, in ms. */
const MIN_OWNER_TIMEOUT = 1000;
/** How long a node avoids a writer that has timed out twice in a row, in ms. */
const AVOID = 5000;

/**
 * One node's choice of a writer. Writers compete for slots and must read each
 * other's slots from lin-kv, so fewer writers mean fewer messages.
 *
 * The writer is initially the *owner*, the first node of the cluster. After a
 * timeout, a node writes its own batches until an earlier node in cluster order
 * reports a slot. Nodes that reach each other therefore settle on one writer
 * without an election. Safety never depends on this choice.
 */
export class WriterChoice {
  /** The writer's position in the cluster. */
  #index = 0;
  /** The number of timeouts since a writer last succeeded. */
  #timeouts = 0;
  readonly #avoided = new Set<string>();

  constructor(
    private readonly node: Node,
    private readonly network: NetworkGuess,
  ) {}

  /** The writer of the next batch, which may be this node. */
  get writer(): string {
    return this.node.ids[this.#index];
  }

  /** How long to wait for it, in ms. A rival of the owner may need its help. */
  get timeout(): number {
    const { usualDelay } = this.network;
    if (this.#index > 0) return 3 * usualDelay;
    return Math.max(2 * usualDelay, MIN_OWNER_TIMEOUT);
  }

  /** Records that a peer has reported a slot, and is thus an active writer. */
  heardFrom(peer: string): void {
    if (this.#avoided.has(peer)) return;
    this.#index = Math.min(this.#index, this.node.ids.indexOf(peer));
  }

  succeeded(): void {
    this.#timeouts = 0;
  }

  /** Records that a writer did not write a batch in time. */
  timedOut(writer: string): void {
    if (writer !== this.writer) return;
    this.#index = this.node.ids.indexOf(this.node.id);
    if (++this.#timeouts < 2) return;
    // If the link has failed in only one direction, its reports still arrive.
    this.#avoided.add(writer);
    this.node.after(AVOID, () => this.#avoided.delete(writer));
  }
}
