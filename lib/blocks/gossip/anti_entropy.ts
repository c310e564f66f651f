/**
 * Repairs the differences between replicas of {@linkcode Sequences}.
 *
 * @module
 */
import { type Message, message } from "../../protocol/messages.ts";
import { type Node } from "../../node/node.ts";
import { type Timer } from "../../node/runtime.ts";
import { natural, type Shape, string } from "../../protocol/shapes.ts";
import { elapsed } from "../elapsed.ts";
import {
  rangesBeyond,
  type Run,
  runsOf,
  type Sequences,
  splitRuns,
  type VersionVector,
  versionVector,
} from "./sequences.ts";

/**
 * The maximum number of missing values to send directly. Larger gaps require a
 * bulk transfer, because sending them repeatedly would be too expensive.
 */
const MAX_SMALL_GAP = 100;
/** The values per second that may be resent to a peer, and the most at once. */
const REPAIR_RATE = 25;
const REPAIR_BURST = 400;
/** The time between retries of a transfer request, in ms. */
const RETRY_INTERVAL = 250;
/** The number of unanswered retries after which a transfer is abandoned. */
const MAX_RETRIES = 10;

/**
 * The sender's version vector. The receiver replies with the values that the
 * sender lacks.
 */
const digest = message("digest", { have: versionVector });
/**
 * The sender's version vector. The receiver uses it to request the values that
 * the receiver lacks.
 */
const offer = message("offer", { have: versionVector });
/**
 * A request for a bulk transfer. A repeated request carries the same number as
 * the original.
 */
const transfer = message("transfer", {
  incarnation: string,
  number: natural,
  have: versionVector,
});

const countValues = (runs: readonly Run<unknown>[]): number =>
  runs.reduce((sum, [, , values]) => sum + values.length, 0);

const unionOf = (...vectors: VersionVector[]): VersionVector =>
  rangesBeyond({}, vectors);

/** The options of {@linkcode AntiEntropy}. */
export interface AntiEntropyOptions<T> {
  /** The shape of a value. */
  readonly value: Shape<T>;
  /**
   * The handler for received values, which must add them to the replica.
   * `isBulk` is true for the result of a bulk transfer.
   */
  readonly onValues: (
    runs: Run<T>[],
    details: { readonly isBulk: boolean },
  ) => void;
  /** An observer of `offer` messages, to which a peer may have added fields. */
  readonly onOffer?: (peerVector: VersionVector, offer: Message) => void;
}

/**
 * Push-pull anti-entropy (Demers et al., "Epidemic algorithms for replicated
 * database maintenance", 1987). The caller decides when to synchronize and with
 * which peer, and must synchronize again if a message may have been lost.
 *
 * If up to 100 values are missing, they are sent on every synchronization, but
 * in the long run only 25 per second are sent for a second time.
 *
 * Larger gaps are filled by a bulk transfer, which normally sends the values
 * only once, no matter how often they are requested. The node that lacks the
 * values runs one transfer at a time and repeats a numbered request until it
 * gets a reply. Its peer answers the first copy of that request with the
 * values, and later copies with an empty reply. If an empty reply arrives
 * first, the values were probably lost, so the next synchronization requests
 * them under a new number. This scheme needs no estimate of the latency. A
 * reply holds at most 4 MB, and the node then requests the next part at once.
 *
 * This class uses the message types `digest`, `offer`, `repair`, `transfer` and
 * `transfer_data`.
 *
 * @example
 * ```ts
 * import {
 *   AntiEntropy,
 *   json,
 *   message,
 *   type Node,
 *   Sequences,
 *   versionVector,
 * } from "glomers";
 *
 * export default function replica(node: Node): void {
 *   const known = new Sequences<unknown>();
 *   const antiEntropy = new AntiEntropy(node, known, {
 *     value: json,
 *     onValues: (runs) => known.add(runs),
 *   });
 *   const gossip = message("gossip", { have: versionVector });
 *   node.on(gossip, ({ have }, { src }) => antiEntropy.pull(src, have));
 *   node.every(1000, () => {
 *     node.send(node.pick(node.ids), gossip({ have: known.versions() }));
 *   });
 * }
 * ```
 */
export class AntiEntropy<T> {
  readonly #node: Node;
  readonly #known: Sequences<T>;
  readonly #sendRepair: (peer: string, runs: Run<T>[]) => void;
  /**
   * The number of the next or current transfer. It increases only when a reply
   * arrives.
   */
  #transferNumber = 0;
  /** The transfer in progress, with the timer that repeats its request. */
  #transfer: { peerVector: VersionVector; timer: Timer } | undefined;
  #isReceivingParts = false;
  readonly #allowances = new Map<string, { tokens: number; at: number }>();
  /** The values that each peer had, or was sent, at the time of a repair. */
  readonly #offered = new Map<string, VersionVector>();
  /** The last transfer that this node has sent to each peer. */
  readonly #served = new Map<string, { incarnation: string; number: number }>();

  /** Registers the handlers that repair `known` and serve values from it. */
  constructor(node: Node, known: Sequences<T>, options: AntiEntropyOptions<T>) {
    const runs = runsOf(options.value);
    const repair = message("repair", { runs });
    const transferData = message("transfer_data", { number: natural, runs });
    this.#node = node;
    this.#known = known;
    this.#sendRepair = (peer, all) => {
      for (const runs of splitRuns(all)) node.send(peer, repair({ runs }));
    };

    node.on(digest, ({ have }, { src }) => this.push(src, have));
    node.on(offer, ({ have }, received) => {
      this.pull(received.src, have);
      options.onOffer?.(have, received);
    });
    node.on(repair, ({ runs }) => options.onValues(runs, { isBulk: false }));

    node.on(transfer, ({ incarnation, number, have }, { src }) => {
      const last = this.#served.get(src);
      const isRepeated = last?.incarnation === incarnation &&
        number <= last.number;
      if (!isRepeated) this.#served.set(src, { incarnation, number });
      const [runs = []] = splitRuns(isRepeated ? [] : known.missing(have));
      node.send(src, transferData({ number, runs }));
    });

    node.on(transferData, ({ number, runs }, { src }) => {
      const isCurrent = number === this.#transferNumber;
      const wanted = isCurrent ? this.#transfer?.peerVector : undefined;
      if (isCurrent) {
        this.#transferNumber++;
        this.#endTransfer();
      }
      if (runs.length === 0) return;
      const gap = wanted && known.countLacking(wanted);
      options.onValues(runs, { isBulk: true });
      // One reply may not hold all values, so continue for as long as that helps.
      if (!gap || known.countLacking(wanted) >= gap) return;
      this.pull(src, wanted);
      this.#isReceivingParts = this.#transfer !== undefined;
    });
  }

  /** @internal Whether a transfer in several parts is making progress. */
  get isReceivingParts(): boolean {
    return this.#isReceivingParts;
  }

  /**
   * Requests the values that a peer's version vector includes but this replica
   * lacks.
   *
   * @example
   * ```ts
   * import { type AntiEntropy, message, type Node, versionVector } from "glomers";
   *
   * export function catchUp(node: Node, antiEntropy: AntiEntropy<string>): void {
   *   const heartbeat = message("heartbeat", { have: versionVector });
   *   node.on(heartbeat, ({ have }, { src }) => antiEntropy.pull(src, have));
   * }
   * ```
   */
  pull(peer: string, peerVector: VersionVector): void {
    const gap = this.#known.countLacking(peerVector);
    if (gap > MAX_SMALL_GAP) {
      this.#startTransfer(peer, peerVector);
    } else if (gap > 0) {
      this.#node.send(peer, digest({ have: this.#known.versions() }));
    }
  }

  /**
   * Sends a peer the values that are missing from its version vector. If more
   * than 100 are missing, sends an `offer` message instead, which prompts the
   * peer to request a bulk transfer.
   *
   * @param among the values to consider, by default all known values
   *
   * @example
   * ```ts
   * import { type AntiEntropy, message, type Node, versionVector } from "glomers";
   *
   * export function update(node: Node, antiEntropy: AntiEntropy<string>): void {
   *   const heartbeat = message("heartbeat", { have: versionVector });
   *   node.on(heartbeat, ({ have }, { src }) => antiEntropy.push(src, have));
   * }
   * ```
   */
  push(peer: string, peerVector: VersionVector, among?: VersionVector): void {
    const limit = MAX_SMALL_GAP + 1;
    const runs = this.#known.missing(peerVector, { limit, among });
    const gap = countValues(runs);
    if (gap > MAX_SMALL_GAP) {
      this.#node.send(peer, offer({ have: this.#known.versions() }));
    } else if (gap > 0) {
      // A repair may be a value's only way to the peer, so its first copy is free.
      const known = this.#known;
      const offered = this.#offered.get(peer) ?? {};
      this.#offered.set(peer, unionOf(offered, among ?? known.versions()));
      const fresh = known.missing(unionOf(peerVector, offered), { among });
      const limit = this.#spend(peer, gap - countValues(fresh));
      const repeated = known.missing(peerVector, { limit, among: offered });
      this.#sendRepair(peer, [...repeated, ...fresh]);
    }
  }

  /**
   * Takes up to `count` values from a peer's allowance, which is a token bucket.
   * A peer with a long queue seems to lack everything in that queue, and repairs
   * without a limit would keep the queue long.
   */
  #spend(peer: string, count: number): number {
    const { tokens, at } = this.#allowances.get(peer) ??
      { tokens: REPAIR_BURST, at: 0 };
    const earned = REPAIR_RATE * elapsed(this.#node, at) / 1000;
    const available = Math.min(tokens + earned, REPAIR_BURST);
    const spent = Math.min(count, Math.floor(available));
    this.#allowances.set(peer, {
      tokens: available - spent,
      at: this.#node.now(),
    });
    return spent;
  }

  #startTransfer(peer: string, peerVector: VersionVector): void {
    if (this.#transfer !== undefined) return;
    const { incarnation } = this.#node;
    const number = this.#transferNumber;
    const request = () => {
      const have = this.#known.versions();
      this.#node.send(peer, transfer({ incarnation, number, have }));
    };
    let retries = 0;
    const timer = this.#node.every(RETRY_INTERVAL, () => {
      retries++;
      if (retries > MAX_RETRIES) this.#endTransfer();
      else request();
    });
    this.#transfer = { peerVector, timer };
    request();
  }

  #endTransfer(): void {
    this.#transfer?.timer.cancel();
    this.#transfer = undefined;
    this.#isReceivingParts = false;
  }
}
