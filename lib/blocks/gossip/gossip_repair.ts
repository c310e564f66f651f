/**
 * Anti-entropy that finds a way around links that stay cut.
 *
 * @module
 */
import { type Node } from "../../node/node.ts";
import { canonicalJson } from "../../protocol/json.ts";
import { type Body, message } from "../../protocol/messages.ts";
import {
  array,
  natural,
  object,
  type Of,
  optional,
  string,
} from "../../protocol/shapes.ts";
import { AntiEntropy, type AntiEntropyOptions } from "./anti_entropy.ts";
import {
  rangesBeyond,
  type Run,
  runsOf,
  type Sequences,
  splitRuns,
  type VersionVector,
  versionVector,
} from "./sequences.ts";

/** The number of ticks after which a difference means that repair has stalled. */
const STALL_TICKS = 12;
/** The number of ticks between two alarms of a node. */
const ALARM_TICKS = 4;
/** The number of ticks of gossip without a new value, after which it slows down. */
const QUIET_TICKS = 24;
/** The number of ticks between two messages of slow gossip. */
const SLOW_TICKS = 12;
/** The maximum number of values with which a node repeats an answer. */
const MAX_REPEATED = 1000;

/**
 * A node's report that repair has stalled, with the values that it is waiting
 * for, if any. `serial` increases with each alarm of an incarnation. An alarm
 * with the extra field `isOver` withdraws the earlier ones. `suppliers` are the
 * peers that should send those values.
 */
const alarm = object({
  id: string,
  incarnation: string,
  serial: natural,
  lacks: versionVector,
  suppliers: optional(array(string)),
});
type Alarm = Of<typeof alarm> & { readonly isOver?: true };
const alarms = array(alarm);

/** The `offer` of {@linkcode AntiEntropy}, which ignores the extra field. */
const gossip = message("offer", { have: versionVector, alarms });

const isEmpty = (vector: VersionVector): boolean =>
  Object.keys(vector).length === 0;

/** A node's state at one tick. */
interface Observation {
  readonly settled: VersionVector;
  readonly isCutOff: boolean;
  /** The peers' version vectors that arrived since the previous tick. */
  readonly heard: ReadonlyMap<string, VersionVector>;
}

/**
 * {@linkcode AntiEntropy} with the peers that the caller chooses, and gossip
 * with all peers while that is not enough. It sends no message of its own until
 * a difference between two nodes has lasted for twelve ticks:
 *
 * 1. The node that notices the difference raises an alarm.
 * 2. Every node that learns of an alarm passes it to each peer in turn, one per
 *    tick, together with its own version vector.
 * 3. A peer requests the values that it lacks, which needs a two-way link.
 * 4. If they do not arrive, the peer lists them in an alarm of its own. That
 *    alarm travels along any path, and names the peers that should send them.
 * 5. When its difference is gone, a node withdraws its alarm from all peers.
 *
 * Values therefore spread among all nodes that can reach each other, even
 * around a ring of one-way links. A dead peer looks like a cut link forever, so
 * gossip slows down while no value is new or requested (as in Trickle, RFC 6206).
 *
 * @example
 * ```ts
 * import { GossipRepair, json, type Node, Sequences } from "glomers";
 *
 * export default function replica(node: Node): void {
 *   const known = new Sequences<unknown>();
 *   const repair = new GossipRepair(node, known, {
 *     value: json,
 *     onValues: (runs) => known.add(runs),
 *   });
 *   node.every(200, () => repair.tick(known.versions(), { isCutOff: true }));
 * }
 * ```
 */
export class GossipRepair<T> {
  readonly #node: Node;
  readonly #known: Sequences<T>;
  readonly #antiEntropy: AntiEntropy<T>;
  readonly #sendValues: (peer: string, runs: Run<T>[]) => void;
  /** The latest version vector of each peer since the last tick. */
  #heard = new Map<string, VersionVector>();
  /** The observations of the last ticks, oldest first. */
  readonly #observations: Observation[] = [];
  /** The latest alarm of each incarnation, and the last turn that passes it on. */
  readonly #alarms = new Map<string, { alarm: Alarm; lastTurn: number }>();
  #ticks = 0;
  /** The number of gossip messages so far. */
  #turn = 0;
  /** The first peer, which is random so that the nodes choose different ones. */
  #offset: number | undefined;
  /** The version vector in the last gossip message. */
  #gossiped: VersionVector = {};
  #quietTicks = 0;
  #nextAlarmTick = 0;

  /** Registers the handlers that repair `known` and serve values from it. */
  constructor(
    node: Node,
    known: Sequences<T>,
    options: Omit<AntiEntropyOptions<T>, "onOffer">,
  ) {
    const repair = message("repair", { runs: runsOf(options.value) });
    this.#node = node;
    this.#known = known;
    this.#sendValues = (peer, all) => {
      for (const runs of splitRuns(all)) node.send(peer, repair({ runs }));
    };
    this.#antiEntropy = new AntiEntropy(node, known, {
      ...options,
      onOffer: (have, { src, body }) => this.#onOffer(src, have, body),
    });
  }

  /**
   * Compares a peer's version vector with this node's. Requests the values that
   * this node lacks, and sends those that the peer lacks.
   *
   * @param among the values that may be sent, by default all
   *
   * @example
   * ```ts
   * import { type GossipRepair, message, type Node, versionVector } from "glomers";
   *
   * export function follow(node: Node, repair: GossipRepair<string>): void {
   *   const heartbeat = message("heartbeat", { have: versionVector });
   *   node.on(heartbeat, ({ have }, { src }) => repair.sync(src, have));
   * }
   * ```
   */
  sync(peer: string, peerVector: VersionVector, among?: VersionVector): void {
    this.#antiEntropy.pull(peer, peerVector);
    this.#antiEntropy.push(peer, peerVector, among);
    this.#heard.set(peer, peerVector);
  }

  /**
   * Raises and passes on alarms. Call it at intervals of about a round trip.
   *
   * @param settled the known values that should no longer be in flight
   * @param status whether this node has lost contact with its usual peers. It
   * cannot see a difference then, so a lasting loss raises an alarm too.
   *
   * @example
   * ```ts
   * import { type GossipRepair, type Sequences } from "glomers";
   *
   * export function onTimer<T>(repair: GossipRepair<T>, known: Sequences<T>): void {
   *   repair.tick(known.versions(), { isCutOff: false });
   * }
   * ```
   */
  tick(settled: VersionVector, status: { readonly isCutOff: boolean }): void {
    this.#observations.push({ settled, ...status, heard: this.#heard });
    this.#heard = new Map();
    if (this.#observations.length > STALL_TICKS) {
      if (this.#ticks >= this.#nextAlarmTick) this.#updateAlarm(settled);
      this.#observations.shift();
    }
    this.#ticks++;
    this.#passOnAlarms(settled);
  }

  /** Raises, renews or withdraws this node's own alarm. */
  #updateAlarm(have: VersionVector): void {
    const { id, incarnation, peers } = this.#node;
    const own = this.#activeAlarms().find((alarm) => alarm.id === id);
    const isBehind = this.#isBehind();
    if (!isBehind && own !== undefined && this.#known.lacks(own.lacks)) return;

    const next: Alarm = { id, incarnation, serial: this.#ticks, lacks: {} };
    // Include the observations that will expire before the next alarm.
    const overdue = this.#observations.slice(0, ALARM_TICKS);
    const isCutOff = this.#observations.every(({ isCutOff }) => isCutOff);
    if (isBehind || isCutOff || this.#hasLaggingPeer(overdue)) {
      const vectors = overdue.flatMap(({ heard }) => [...heard.values()]);
      const lacks = rangesBeyond(this.#known.versions(), vectors);
      this.#nextAlarmTick = this.#ticks + ALARM_TICKS;
      const suppliers = this.#chooseSuppliers(lacks, own?.suppliers ?? []);
      this.#remember({ ...next, lacks, suppliers });
    } else if (own !== undefined) {
      const alarms: Alarm[] = [{ ...next, isOver: true }];
      this.#remember(alarms[0]);
      for (const peer of peers) this.#node.send(peer, gossip({ have, alarms }));
    }
  }

  /**
   * Chooses the peers that should send the lacking values. It prefers those whose
   * messages have just arrived, and takes as few as have all the values. Such a
   * peer may never hear the alarm, so each alarm adds others to the `last` ones.
   */
  #chooseSuppliers(lacks: VersionVector, last: readonly string[]): string[] {
    if (isEmpty(lacks) || this.#antiEntropy.isReceivingParts) return [];
    const suppliers = [...last];
    let left = lacks;
    for (const { heard } of this.#observations.toReversed()) {
      for (const [peer, vector] of heard) {
        if (suppliers.includes(peer)) continue;
        const rest = rangesBeyond(vector, [left]);
        if (canonicalJson(rest) !== canonicalJson(left)) suppliers.push(peer);
        left = rest;
      }
    }
    return suppliers;
  }

  #isBehind(): boolean {
    for (const vector of this.#observations[0].heard.values()) {
      if (this.#known.lacks(vector)) return true;
    }
    return false;
  }

  /** Checks both ends of the period, because any peer lags right after a heal. */
  #hasLaggingPeer(overdue: readonly Observation[]): boolean {
    const lags = (vector?: VersionVector): boolean =>
      vector !== undefined && this.#hasMore(vector, overdue[0].settled);
    // This runs at every tick, so compare only the latest vector of each peer.
    const latest = new Map<string, VersionVector>();
    for (const { heard } of this.#observations.slice(-ALARM_TICKS)) {
      heard.forEach((vector, peer) => latest.set(peer, vector));
    }
    for (const [peer, now] of latest) {
      if (lags(now) && overdue.some(({ heard }) => lags(heard.get(peer)))) {
        return true;
      }
    }
    return false;
  }

  #hasMore(than: VersionVector, among: VersionVector): boolean {
    return this.#known.missing(than, { among, limit: 1 }).length > 0;
  }

  #remember(alarm: Alarm): void {
    // The alarm must last until slow gossip renews it, even if this node is fast.
    const turns = alarm.isOver ? 0 : 2 * this.#node.peers.length + QUIET_TICKS;
    this.#alarms.set(alarm.incarnation, {
      alarm,
      lastTurn: this.#turn + turns,
    });
  }

  #activeAlarms(): Alarm[] {
    return [...this.#alarms.values()]
      .filter(({ lastTurn }) => this.#turn < lastTurn)
      .map(({ alarm }) => alarm);
  }

  #passOnAlarms(have: VersionVector): void {
    const alarms = this.#activeAlarms();
    if (alarms.length === 0) return;
    const isQuiet = !this.#hasMore(this.#gossiped, have) &&
      alarms.every(({ lacks }) => isEmpty(lacks));
    this.#quietTicks = isQuiet ? this.#quietTicks + 1 : 0;
    if (this.#quietTicks > QUIET_TICKS && this.#ticks % SLOW_TICKS > 0) return;
    this.#gossiped = have;
    const { peers } = this.#node;
    this.#offset ??= Math.floor(this.#node.random() * peers.length);
    const peer = peers[(this.#offset + this.#turn++) % peers.length];
    this.#node.send(peer, gossip({ have, alarms }));
  }

  #onOffer(src: string, have: VersionVector, body: Body): void {
    if (!alarms.test(body.alarms)) return; // The offer is not gossip.
    this.#heard.set(src, have);
    for (const alarm of body.alarms) {
      const { id, incarnation, serial } = alarm;
      const last = this.#alarms.get(incarnation)?.alarm;
      if (last && serial <= last.serial) continue;
      if (!this.#node.peers.includes(id)) continue;
      this.#remember(alarm);
      this.#answer(alarm, last);
    }
  }

  /**
   * Sends the values that an alarm asks of this node, however many they are. If
   * the node still waits for the same first value of an origin as in its last
   * alarm, the link to it may be cut forever. Only a few of those values are sent
   * again, and the rest follows if they arrive.
   */
  #answer(alarm: Alarm, last: Alarm | undefined): void {
    const asksMe = ({ suppliers }: Alarm): boolean =>
      suppliers?.includes(this.#node.id) ?? false;
    if (!asksMe(alarm)) return;
    const answered = last && asksMe(last) ? last.lacks : {};
    const entries = Object.entries(alarm.lacks);
    const { fresh, repeated } = Object.groupBy(
      entries,
      ([origin, [first]]) =>
        first === answered[origin]?.[0] ? "repeated" : "fresh",
    );
    const valuesOf = (part: typeof entries = [], limit = Infinity): Run<T>[] =>
      this.#known.missing({}, { among: Object.fromEntries(part), limit });
    const [few = []] = splitRuns(valuesOf(repeated, MAX_REPEATED));
    const runs = [...valuesOf(fresh), ...few];
    if (runs.length > 0) this.#sendValues(alarm.id, runs);
  }
}
