/**
 * Chooses the node that writes this node's batches to a shared log.
 *
 * @module
 */
import { type Node } from "../node/node.ts";
import { type Timer } from "../node/runtime.ts";

/**
 * How long a node stops sending batches to the owner (the default writer) after
 * the owner times out, in ms.
 */
const AVOID_OWNER = 5000;
/**
 * How long a node writes its own batches after a deputy (a fallback writer)
 * times out, in ms.
 */
const AVOID_DEPUTIES = 1000;
/** The shortest timeout for the owner, in ms. */
const MIN_OWNER_TIMEOUT = 1000;

/** A peer that writes for this node. */
export interface Writer {
  readonly id: string;
  /** How long to wait for the peer to write a batch, in ms. */
  readonly timeout: number;
}

/**
 * One node's choice of a writer. Writers compete for slots and must read each
 * other's slots from lin-kv, so fewer writers mean fewer messages.
 *
 * The writer is normally the *owner*, the first node of the cluster. After the
 * owner times out, the writer is a *deputy*: the first node, in cluster order,
 * that has reported a slot since then. A node writes its own batches if no such
 * node precedes it in that order. Each side of a partition therefore settles on
 * one writer without an election. After the partition heals, the owner becomes
 * every node's deputy as soon as it reports a slot, because the owner comes
 * first in the order.
 *
 * Nodes do not have to agree on the writer, because safety never depends on
 * this choice.
 */
export class WriterChoice {
  readonly #node: Node;
  /** A timer that is pending while this node avoids the owner. */
  #ownerTimer: Timer | undefined;
  /** A timer that is pending while this node accepts no deputy. */
  #deputyTimer: Timer | undefined;
  #deputy: string | undefined;

  constructor(node: Node) {
    this.#node = node;
  }

  /**
   * Returns the writer of the next batch, or undefined if this node should
   * write the batch itself.
   */
  choose(): Writer | undefined {
    const { id, ids: [owner], linKv } = this.#node;
    if (id === owner) return undefined;
    // Allow enough time for the writer to make its round trips to lin-kv, which
    // may be slow.
    const timeout = 2 * linKv.usualDelay;
    if (this.#ownerTimer === undefined) {
      return { id: owner, timeout: Math.max(timeout, MIN_OWNER_TIMEOUT) };
    }
    if (this.#deputy === undefined) return undefined;
    return { id: this.#deputy, timeout };
  }

  /**
   * Records that a peer has reported a slot, which shows that the peer is an
   * active writer.
   */
  heardFrom(peer: string): void {
    if (this.#deputyTimer !== undefined) return;
    const { id, ids } = this.#node;
    if (ids.indexOf(peer) < ids.indexOf(this.#deputy ?? id)) {
      this.#deputy = peer;
    }
  }

  /** Records that a writer did not write a batch in time. */
  timedOut(writer: Writer): void {
    const node = this.#node;
    if (writer.id === node.ids[0] && this.#ownerTimer === undefined) {
      this.#deputy = undefined;
      this.#ownerTimer = node.after(AVOID_OWNER, () => {
        this.#ownerTimer = undefined;
      });
    } else if (writer.id === this.#deputy) {
      // If the link has failed in only one direction, the deputy's reports may
      // still arrive and would make it the deputy again. To prevent that,
      // accept no deputy for a while.
      this.#deputy = undefined;
      this.#deputyTimer = node.after(AVOID_DEPUTIES, () => {
        this.#deputyTimer = undefined;
      });
    }
  }
}
