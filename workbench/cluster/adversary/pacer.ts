/**
 * Makes the faults of a run wait for the cluster instead of the clock. A phase
 * ends when an update has succeeded, so that there is something to lose, or at
 * a rare event, where a protocol is least tested.
 *
 * @module
 */
import { Random } from "@glomers/common/random";
import { majority } from "../nemeses/kill_and_pause.ts";
import { involvesClient, type Packet } from "../network/journal.ts";
import { type RunOptions } from "../run_options.ts";
import { EventStatistics } from "./event_statistics.ts";
import { type FaultPlan } from "./fault_plan.ts";
import { type MessageFaults } from "./message_faults.ts";
import { OldMessages } from "./old_messages.ts";
import { drawPace, type Pace } from "./pace.ts";
import { type Phase } from "./tactics.ts";

/**
 * An event that ends a phase.
 *
 * - `progress`: a client's update succeeds.
 * - `rare`: a node sends a rare message, or begins a rare disk sync.
 * - `delivery`: old messages have arrived.
 */
type Cue = "progress" | "rare" | "delivery";

/** The range of the longest wait for each cue, in units of the time scale. */
const WAITS: Readonly<Record<Cue, readonly [number, number]>> = {
  progress: [3, 6],
  rare: [0.7, 6],
  delivery: [0.25, 0.5],
};
/** The range of the time for which old messages take effect, in mean latencies. */
const EFFECT = [0.1, 4] as const;
/** The time in which a reply may still stem from the previous phase, in latencies. */
const SETTLING = 4;

/** The share of the phases that isolate no node. */
const CONNECTED_SHARE = 0.15;
/** The factor that makes the restart of an arbitrary node less likely. */
const UNAIMED_RESTARTS = 0.4;
/** The share of the restarts that hit a whole group, if the pace has those. */
const GROUP_SHARE = 0.3;
/** The probability that progress releases the old messages of one type. */
const RELEASE_CHANCE = 0.7;

/** The replies to clients that do not show that a node serves requests. */
const NO_SERVICE: readonly unknown[] = ["error", "init_ok", "topology_ok"];

/** The timing of the phases, in ms. */
interface PhaseClock {
  /** The mean latency of the network. */
  readonly latency: number;
  readonly timeScale: number;
  now(): number;
  endPhaseAt(time: number): void;
}

export class Pacer {
  readonly #nodeIds: readonly string[];
  readonly #pace: Pace;
  readonly #statistics: EventStatistics;
  readonly #oldMessages: OldMessages;
  #random: Random;
  #awaited: Cue = "progress";
  #hasOccurred = false;
  #startedAt = 0;
  #outsiders: readonly string[] = [];
  /** The node of the cue, if it was a rare event or a delivery. */
  #victim: string | undefined;
  /** The node that has restarted, until it serves a client. */
  #recovering: string | undefined;
  #lastRestarted: string | undefined;

  constructor(
    plan: FaultPlan,
    { nodeIds, disk }: Pick<RunOptions, "nodeIds" | "disk">,
    private readonly messages: MessageFaults,
    private readonly clock: PhaseClock,
  ) {
    this.#nodeIds = nodeIds;
    this.#pace = drawPace(plan, disk);
    this.#statistics = new EventStatistics(nodeIds);
    this.#oldMessages = new OldMessages(messages);
    this.#random = new Random(plan.seed);
  }

  /** Aims a drawn phase at the last cue, and makes it wait for the next one. */
  aim(drawn: Phase): Phase {
    const { late, pauses, rareShare } = this.#pace;
    const random = this.#random = drawn.random;
    const cue = this.#hasOccurred ? this.#awaited : undefined;
    const restarts = this.#chooseRestarts(cue);
    const expectsOldMessages = cue === "progress" &&
      (late === "type" && random.chance(RELEASE_CHANCE) ||
        late === "answers" && restarts.length > 0);
    if (expectsOldMessages) {
      this.#waitFor("delivery");
    } else {
      this.#outsiders = this.#chooseOutsiders(cue, restarts);
      const isRare = cue !== "delivery" && random.chance(rareShare);
      this.#waitFor(isRare ? "rare" : "progress");
    }
    const wait = random.logUniform(...WAITS[this.#awaited]);
    return {
      ...drawn,
      outsiders: this.#outsiders,
      barrier: pauses ? "pause" : drawn.barrier,
      restarts,
      duration: this.clock.timeScale * wait,
      events: Infinity,
    };
  }

  /** Delivers the old messages with which the phase begins, if any. */
  deliver(): void {
    if (this.#pace.late !== "type" || !this.#awaits("delivery")) return;
    this.#onDelivery(this.#oldMessages.deliverType(this.#random));
  }

  /** Observes a message that a node or a service has just sent. */
  onSend(packet: Packet, shape: number): void {
    if (involvesClient(packet)) return this.#onReply(packet);
    const { src, dest } = packet;
    const { late, maxDelay } = this.#pace;
    const outsiders = this.#outsiders;
    if (late === "answers") {
      this.#onDelivery(this.#oldMessages.deliverAnswers(src, shape));
    }
    // An isolated node's retries would make its rare messages look frequent.
    if (outsiders.includes(src) !== outsiders.includes(dest)) return;
    const rarity = this.#statistics.count(shape);
    this.#onEvent(src, rarity);
    if (late === "random") {
      const limit = this.clock.timeScale * maxDelay;
      this.messages.delaySometimes(packet, limit, this.#random);
    } else if (late !== "none") this.#keepIfRare(packet, shape, rarity);
  }

  /** Observes a message that a node or a service receives from another. */
  onReceive(packet: Packet, shape: number): void {
    this.#oldMessages.onReceive(packet, shape);
    this.#statistics.onReceive(packet, shape);
  }

  /** Observes the start of a disk sync. */
  onSync(node: string): void {
    this.#onEvent(node, this.#statistics.countSync(node));
  }

  #chooseRestarts(cue: Cue | undefined): readonly string[] {
    const { restartChance, restarts, late } = this.#pace;
    const random = this.#random;
    // A node that restarts again can receive the answers to its last recovery.
    const aimed = this.#victim ??
      (late === "answers" ? this.#lastRestarted : undefined);
    const chance = restartChance * (aimed === undefined ? UNAIMED_RESTARTS : 1);
    // A restart would undo the effect of the old messages.
    if (cue === "delivery" || !random.chance(chance)) return [];
    const node = this.#lastRestarted = aimed ?? random.pick(this.#nodeIds);
    if (restarts === "recovering") return [this.#recovering ??= node];
    return restarts === "group" && random.chance(GROUP_SHARE)
      ? this.#nodeIds.filter((id) => !this.#outsiders.includes(id))
      : [node];
  }

  /** Chooses a minority. A leader could repair the damage before a client sees it. */
  #chooseOutsiders(
    cue: Cue | undefined,
    restarts: readonly string[],
  ): readonly string[] {
    const random = this.#random;
    if (random.chance(CONNECTED_SHARE)) return [];
    const isDelivery = cue === "delivery";
    const damaged = restarts.at(0) ??
      (isDelivery || random.chance(1 / 2) ? this.#victim : undefined);
    const candidates = isDelivery || random.chance(this.#pace.leaderChance)
      ? this.#statistics.busiestFirst().filter((id) => id !== damaged)
      : random.shuffle(this.#nodeIds);
    const { length } = this.#nodeIds;
    return candidates.slice(0, Math.max(1, length - majority(length)));
  }

  #waitFor(cue: Cue): void {
    this.#awaited = cue;
    this.#hasOccurred = false;
    this.#victim = undefined;
    this.#startedAt = this.clock.now();
    this.#oldMessages.beginPhase();
  }

  #awaits(cue: Cue): boolean {
    return this.#awaited === cue && !this.#hasOccurred;
  }

  #keepIfRare(packet: Packet, shape: number, rarity: number): void {
    const { keepsShape, keepsCopies } = this.#pace;
    // A protocol stalls if every message of a kind is delayed.
    const share = keepsCopies ? 1 : 1 / 2;
    if (!keepsShape(shape) || !this.#random.chance(share * rarity)) return;
    const action = keepsCopies ? "duplicate" : "delay";
    this.#oldMessages.keep(packet, action, this.#random);
  }

  #onReply({ src, body: { type } }: Packet): void {
    const { clock } = this;
    if (NO_SERVICE.includes(type)) return;
    if (clock.now() < this.#startedAt + SETTLING * clock.latency) return;
    if (src === this.#recovering) this.#recovering = undefined;
    if (this.#awaits("progress") && type !== "read_ok") this.#endAfter(0);
  }

  #onEvent(node: string, rarity: number): void {
    if (!this.#awaits("rare") || !this.#nodeIds.includes(node)) return;
    if (!this.#random.chance(this.#pace.triggerChance * rarity)) return;
    this.#victim = node;
    this.#endAfter(0);
  }

  #onDelivery(packets: readonly Packet[]): void {
    if (packets.length === 0 || !this.#awaits("delivery")) return;
    const { src, dest } = this.#random.pick(packets);
    this.#victim = this.#nodeIds.includes(dest) ? dest : src;
    this.#endAfter(this.#random.logUniform(...EFFECT));
  }

  #endAfter(latencies: number): void {
    this.#hasOccurred = true;
    this.clock.endPhaseAt(this.clock.now() + latencies * this.clock.latency);
  }
}
