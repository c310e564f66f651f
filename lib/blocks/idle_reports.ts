/**
 * Lets the idle nodes of a replicated log stop polling lin-kv.
 *
 * @module
 */
import { message } from "../messages.ts";
import { type Node } from "../node.ts";
import { natural } from "../shapes.ts";
import { SILENCE } from "./replicated_log.ts";

/** A report that the sender is idle and has applied `length` slots. */
const idle = message("log_idle", { length: natural });

/** How long a report may be overdue, in multiples of lin-kv's usual delay. */
const TOLERANCE = 4;

interface Report {
  /** The greatest length that the peer has reported. */
  readonly length: number;
  /** The round in which the peer's last report arrived. */
  readonly round: number;
}

/**
 * Reports of the log's length between idle nodes. The first node exchanges them
 * with every other node, and a node polls lin-kv only while a partner is ahead
 * or silent.
 *
 * An acknowledged slot still reaches every node. The node that applied it is
 * either ahead or silent, so the first node reads the slot. The first node is
 * then ahead or silent, so the other nodes read it too.
 *
 * Polling all the time would be simpler, but Maelstrom can crash if a request to
 * a service is in flight when the test ends.
 */
export class IdleReports {
  readonly #node: Node;
  readonly #reports = new Map<string, Report>();
  /** The number of idle rounds so far. Unlike the clock, it never jumps. */
  #round = 0;

  constructor(node: Node) {
    this.#node = node;
    node.on(idle, ({ length }, { src }) => {
      if (!node.peers.includes(src)) return;
      this.#reports.set(src, {
        length: Math.max(length, this.#reports.get(src)?.length ?? 0),
        round: this.#round,
      });
    });
  }

  /**
   * Begins a round by reporting this node's length. Call it after each second
   * without a new slot.
   *
   * @returns whether another node may have applied more slots
   */
  exchange(length: number): boolean {
    const { id, ids: [first], peers, linKv } = this.#node;
    const partners = id === first ? peers : [first];
    for (const peer of partners) this.#node.send(peer, idle({ length }));
    this.#round++;
    const maxAge = 1 + Math.ceil(TOLERANCE * linKv.usualDelay / SILENCE);
    return partners.some((peer) => {
      const report = this.#reports.get(peer);
      return report === undefined || report.length > length ||
        this.#round - report.round > maxAge;
    });
  }
}
