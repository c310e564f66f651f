/**
 * Tracks the order in which each server has sent its messages to one receiver.
 *
 * @module
 */
import { involvesClient, type Packet } from "./journal.ts";

export class OrderedLinks {
  /** The messages in flight by sender, in the order of sending. */
  readonly #links = new Map<string, Set<Packet>>();

  /** Records that a message was sent. Client messages are not tracked. */
  add(packet: Packet): void {
    if (involvesClient(packet)) return;
    this.#links.getOrInsertComputed(packet.src, () => new Set()).add(packet);
  }

  /** Records that a message was received. */
  remove(packet: Packet): void {
    this.#links.get(packet.src)?.delete(packet);
  }

  /** Returns the message from a sender that must be received next. */
  next(src: string): Packet | undefined {
    const [first] = this.#links.get(src) ?? [];
    return first;
  }

  /** Checks whether a tracked message has already been received or lost. */
  isSettled(packet: Packet): boolean {
    return !involvesClient(packet) && !this.#links.get(packet.src)?.has(packet);
  }

  /** Removes a lost message. Removes and returns those behind it on its link. */
  breakAt(lost: Packet): Packet[] {
    const behind = [...this.#links.get(lost.src) ?? []]
      .filter(({ id }) => id > lost.id);
    for (const packet of [lost, ...behind]) this.remove(packet);
    return behind;
  }

  /** Removes and returns the messages of all links. */
  breakAll(): Packet[] {
    const lost = [...this.#links.values()].flatMap((link) => [...link]);
    this.#links.clear();
    return lost;
  }
}
