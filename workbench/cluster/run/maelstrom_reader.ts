/**
 * Tracks the messages that Maelstrom 0.2.4 would treat differently than we do.
 * After it has rejected a line, it reads nothing more from that node.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { type Network } from "../network/network.ts";
import { whyUnreadable } from "../network/unreadable_bodies.ts";

/** The differences that one run has met. */
export class MaelstromReader {
  /** A description of the first message that Maelstrom would reject. */
  rejection: string | undefined;
  /** Whether the run ended at a message that Maelstrom would deliver. */
  hasEndedEarly = false;

  /**
   * @param isBinding whether the run follows Maelstrom's rules instead of ours
   * @param fail ends the run with an error message
   */
  constructor(
    private readonly isBinding: boolean,
    private readonly fail: (text: string) => void,
  ) {}

  /** Examines a message that a node sends, given the JSON of its body. */
  read(network: Network, node: string, src: string, text: string): void {
    if (this.rejection !== undefined) return;
    const reason = src !== node && isClient(src) && !network.knows(src)
      ? `its src "${src}" does not exist. Use the node's own ID`
      : whyUnreadable(text);
    if (reason === undefined) return;
    this.rejection = `Maelstrom would stop reading node ${node} at a message ` +
      `that it rejects, because ${reason}.`;
    if (this.isBinding) this.fail(this.rejection);
  }

  /**
   * Decides whether a node may send in the name of another server. Maelstrom
   * requires only that the name exists.
   */
  allowsSender(network: Network, src: string): boolean {
    if (!network.knows(src)) return false;
    if (!this.isBinding) this.hasEndedEarly = true;
    return this.isBinding;
  }
}
