/**
 * Lets the idle nodes of a replicated log poll lin-kv less often on a slow
 * network.
 *
 * @module
 */
import { message } from "../protocol/messages.ts";
import { type Node } from "../node/node.ts";
import { integer, natural, optional } from "../protocol/shapes.ts";
import { elapsed } from "./elapsed.ts";
import { SILENCE } from "./log_reader.ts";
import { type NetworkGuess } from "./network_guess.ts";

/**
 * A report that the sender is idle and has applied `length` slots. `echo` is
 * the `sentAt` of the receiver's last report, plus the time since it arrived,
 * so that the receiver can measure a round trip. Older releases omit both.
 */
const idle = message("log_idle", {
  length: natural,
  sentAt: optional(integer),
  echo: optional(integer),
});

/** How long a report may be overdue, in multiples of lin-kv's usual delay. */
const TOLERANCE = 4;

/** What a node knows from a peer's reports. */
interface Report {
  /** The greatest length that the peer has reported. */
  readonly length: number;
  /** When the last report was sent, by the peer's clock, in ms. */
  readonly sentAt: number | undefined;
  /** When it arrived, by this node's clock, in ms. */
  readonly arrivedAt: number;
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
  readonly #reports = new Map<string, Report>();

  constructor(
    private readonly node: Node,
    private readonly network: NetworkGuess,
  ) {
    node.on(idle, ({ length, sentAt, echo }, { src }) => {
      if (!node.peers.includes(src)) return;
      if (echo !== undefined) network.onRoundTrip(echo);
      this.#reports.set(src, {
        length: Math.max(length, this.#reports.get(src)?.length ?? 0),
        sentAt,
        arrivedAt: Math.round(node.now()),
      });
    });
  }

  /**
   * Reports this node's length. Call it whenever the log is about to poll.
   *
   * @returns whether another node may have applied more slots
   */
  exchange(length: number): boolean {
    const { node, network } = this;
    const { id, ids: [first], peers } = node;
    if (peers.length === 0) return false;
    if (!network.isVerySlow) return true;
    const now = Math.round(node.now());
    const maxAge = 2 * SILENCE + TOLERANCE * network.usualDelay;
    let mayBeBehind = false;
    for (const peer of id === first ? peers : [first]) {
      const report = this.#reports.get(peer);
      const echo = report?.sentAt && report.sentAt + now - report.arrivedAt;
      node.send(peer, idle({ length, sentAt: now, echo }));
      mayBeBehind ||= report === undefined || report.length > length ||
        elapsed(node, report.arrivedAt) > maxAge;
    }
    return mayBeBehind;
  }
}
