/**
 * Injects faults in reaction to the events of a run, for example by killing a
 * node just after it sends a certain kind of message. Every fault is recorded
 * as a step of an ordinary fault script, which reproduces the run without the
 * adversary.
 *
 * @module
 */
import { Random } from "../clock/random.ts";
import { type Scheduler, type Timer } from "../clock/scheduler.ts";
import { type FaultStep } from "../nemeses/fault_script.ts";
import { type FaultScriptRunner } from "../nemeses/run_fault_script.ts";
import {
  involvesClient,
  type JournalSink,
  type Packet,
} from "../network/journal.ts";
import { type Network } from "../network/network.ts";
import { type Behaviors, Coverage } from "./coverage.ts";
import { FaultInjector, MAX_OFFSET, type Trigger } from "./fault_injector.ts";
import { type FaultPlan, type Phase } from "./fault_plan.ts";
import { MessageShapes, mixHash } from "./message_shapes.ts";
import { Reactions } from "./reactions.ts";
import { Tactics } from "./tactics.ts";

/** The faults that an adversary injected, and the events that it observed. */
export interface AdversaryReport {
  /** The steps that had an effect, as a fault script. */
  readonly steps: readonly FaultStep[];
  /** The number of those steps by kind. */
  readonly counts: Readonly<Partial<Record<FaultStep["do"], number>>>;
  readonly behaviors: Behaviors;
}

/** The values that distinguish the kinds of event in their hashes. */
const SENT = 1;
const RECEIVED = 2;
const SYNC_BEGINS = 3;
const SYNC_ENDS = 4;

/** The source of one run's faults. */
export class Adversary {
  readonly #shapes = new MessageShapes();
  readonly #coverage = new Coverage();
  readonly #reactions = new Reactions();
  /** The injector, which exists once the load phase has begun. */
  #injector: FaultInjector | undefined;
  /** The tactics of the current phase, or undefined before the first phase. */
  #tactics: Tactics | undefined;
  #randomFaultTimer: Timer | undefined;

  constructor(
    private readonly plan: FaultPlan,
    private readonly nodeIds: readonly string[],
    private readonly scheduler: Scheduler,
  ) {}

  /** Starts injecting faults. Call this method when the load phase begins. */
  begin(network: Network, runner: FaultScriptRunner): void {
    const { plan, nodeIds, scheduler } = this;
    const injector = new FaultInjector(plan, nodeIds, scheduler, runner);
    this.#injector = injector;
    network.afterSend = (packet) => this.#onSend(packet, injector);
    if (plan.kinds.length === 0) return;
    const earliest = scheduler.now() + MAX_OFFSET;
    for (const phase of plan.phases) {
      const from = Math.max(phase.from, earliest);
      scheduler.at(from, () => this.#beginPhase(phase, injector));
    }
  }

  /** Observes the messages that the nodes receive. */
  readonly onMessage: JournalSink = ({ type, packet }) => {
    if (type !== "recv" || !this.nodeIds.includes(packet.dest)) return;
    const shape = this.#shapes.of(packet.body);
    const trigger = { node: packet.dest, peer: packet.src, shape };
    this.#observe(mixHash(shape, RECEIVED), trigger);
  };

  /** Observes the start of a disk sync that will take `ms`. */
  onSync(node: string, ms: number): void {
    this.#observe(SYNC_BEGINS, { node });
    this.#react(SYNC_ENDS, { node, after: ms });
  }

  report(): AdversaryReport {
    const steps = this.#injector?.steps ?? [];
    const counts: Partial<Record<FaultStep["do"], number>> = {};
    for (const step of steps) counts[step.do] = (counts[step.do] ?? 0) + 1;
    return { steps, counts, behaviors: this.#coverage.behaviors };
  }

  #beginPhase({ seed, target }: Phase, injector: FaultInjector): void {
    if (injector.isOver) return;
    const tactics = new Tactics(this.plan, new Random(seed));
    this.#tactics = tactics;
    this.#scheduleRandomFault(tactics, injector);
    // Shrinking may have removed the target from the cluster.
    if (target === undefined || !this.nodeIds.includes(target)) return;
    injector.perform(tactics.drawActions(), { node: target }, tactics);
  }

  #scheduleRandomFault(tactics: Tactics, injector: FaultInjector): void {
    const { random, gap } = tactics;
    const inject = () => {
      if (injector.isOver) return;
      const trigger = { node: random.pick(this.nodeIds) };
      const action = { ...tactics.drawAction(), delay: 0 };
      injector.perform([action], trigger, tactics);
      this.#scheduleRandomFault(tactics, injector);
    };
    this.#randomFaultTimer?.cancel();
    this.#randomFaultTimer = this.scheduler.after(
      random.exponential(gap),
      inject,
    );
  }

  #onSend(packet: Packet, injector: FaultInjector): void {
    if (injector.isOver) return;
    const { src, dest, body } = packet;
    const shape = this.#shapes.of(body);
    if (this.nodeIds.includes(src)) {
      this.#observe(mixHash(shape, SENT), { node: src, peer: dest, shape });
    }
    if (!involvesClient(packet)) injector.intercept(packet, shape);
  }

  #observe(event: number, trigger: Trigger): void {
    if (this.#injector?.isOver !== false) return;
    this.#coverage.add(trigger.node, event, this.scheduler.now());
    this.#react(event, trigger);
  }

  #react(event: number, trigger: Trigger): void {
    const tactics = this.#tactics;
    if (tactics === undefined || this.#injector?.isOver !== false) return;
    const now = this.scheduler.now();
    const actions = this.#reactions.to(event, trigger.node, now, tactics);
    if (actions !== undefined) {
      this.#injector.perform(actions, trigger, tactics);
    }
  }
}
