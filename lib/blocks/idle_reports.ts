/**
 * Lets the idle nodes of a replicated log poll lin-kv less often on a slow
 * network.
 *
 * @module
 */
import { message } from "../protocol/messages.ts";
import { type Node } from "../node/node.ts";
import { natural } from "../protocol/shapes.ts";
import { SILENCE } from "./log_polling.ts";

/** A report that the sender is idle and has applied `length` slots. */
const idle = message("log_idle", { length: natural });

/** How long a report may be overdue, in multiples of lin-kv's usual delay. */
const TOLERANCE = 4;
/** The duration of a poll at a latency of 200 ms, which counts as slow. */
const SLOW_POLL = 400;
/** lin-kv's usual delay at that latency, which is three round trips. */
const SLOW_USUAL_DELAY = 3 * SLOW_POLL;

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
 * Maelstrom can crash if a request to a service is in flight when the test ends,
 * which is likely only on a slow network. On any other network, the nodes send
 * no reports and always poll, because waiting for an overdue report would leave
 * a node behind for several seconds.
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
   * Begins a round by reporting this node's length. Call it whenever the log
   * is about to poll.
   *
   * @param pollTime the duration of a recent poll, in ms
   * @returns whether another node may have applied more slots
   */
  exchange(length: number, pollTime: number): boolean {
    this.#round++;
    const { id, ids: [first], peers, linKv } = this.#node;
    if (peers.length === 0) return false;
    // A pause can distort the usual delay, and two polls can be slow by chance.
    if (pollTime < SLOW_POLL || linKv.usualDelay < SLOW_USUAL_DELAY) {
      return true;
    }
    const partners = id === first ? peers : [first];
    for (const peer of partners) this.#node.send(peer, idle({ length }));
    const maxAge = 1 + Math.ceil(TOLERANCE * linKv.usualDelay / SILENCE);
    return partners.some((peer) => {
      const report = this.#reports.get(peer);
      return report === undefined || report.length > length ||
        this.#round - report.round > maxAge;
    });
  }
}
