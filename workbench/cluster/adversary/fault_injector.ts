/**
 * Carries out an adversary's faults as steps of a fault script, and records the
 * steps that had an effect.
 *
 * @module
 */
import { type Random } from "../clock/random.ts";
import { type Scheduler, type Timer } from "../clock/scheduler.ts";
import { type FaultStep } from "../nemeses/fault_script.ts";
import { subset } from "../nemeses/kill_and_pause.ts";
import { type FaultScriptRunner } from "../nemeses/run_fault_script.ts";
import { type Packet } from "../network/journal.ts";
import { MAX_HOLD } from "../network/network.ts";
import { ClusterFaults, type UntimedStep } from "./cluster_faults.ts";
import {
  type ClusterFaultKind,
  type FaultKind,
  type FaultPlan,
  isMessageFault,
} from "./fault_plan.ts";
import { MessageFaults } from "./message_faults.ts";
import {
  type Action,
  drawDelay,
  type Tactics,
  type Target,
} from "./tactics.ts";

/** An event at a node, at which a fault can be aimed. */
export interface Trigger {
  readonly node: string;
  /** The sender or the recipient, if the event concerns a message. */
  readonly peer?: string;
  /** The shape of that message. */
  readonly shape?: number;
  /** The time from now until the event occurs, in ms. @default 0 */
  readonly after?: number;
}

/** A fault on nodes or links that has not ended. */
interface ActiveFault {
  readonly until: number;
  readonly endSteps: readonly UntimedStep[];
  readonly endTimers: readonly Timer[];
}

/** The number of steps after which no further fault begins. */
const MAX_STEPS = 2000;

/**
 * The number of time steps per ms. Scripts state times in whole microseconds.
 */
const RESOLUTION = 1000;

/**
 * The maximum random delay of a step, in ms. A script runs its steps before any
 * other events of the same instant, so a step that reacts to an event needs an
 * instant of its own to be reproducible.
 */
export const MAX_OFFSET = 0.1;

/** Whether a fault counts toward the limit on active faults. */
const blocksProgress = (kind: FaultKind): boolean =>
  kind === "kill" || kind === "pause" || kind === "partition";

export class FaultInjector {
  /** The steps that have had an effect, in order. */
  readonly steps: FaultStep[] = [];
  readonly #clusterFaults: ClusterFaults;
  readonly #messageFaults: MessageFaults;
  #active: ActiveFault[] = [];
  #kills = 0;

  constructor(
    private readonly plan: FaultPlan,
    private readonly nodeIds: readonly string[],
    private readonly scheduler: Scheduler,
    private readonly runner: FaultScriptRunner,
  ) {
    this.#clusterFaults = new ClusterFaults(nodeIds, plan.pCrash);
    this.#messageFaults = new MessageFaults(plan.maxShares);
  }

  /** Whether no further fault may begin. */
  get isOver(): boolean {
    return this.runner.isOver || this.steps.length >= MAX_STEPS;
  }

  /** Applies any active message fault to a message that has just been sent. */
  intercept(packet: Packet, shape: number): void {
    const now = this.scheduler.now();
    const step = this.#messageFaults.stepFor(packet, shape, now);
    if (step === undefined) return;
    // In a script, a step that precedes its message applies as it is sent.
    const justBefore = (Math.ceil(now * RESOLUTION) - 2) / RESOLUTION;
    this.#inject({ at: justBefore, ...step });
  }

  /** Schedules the faults that follow an event. */
  perform(
    actions: readonly Action[],
    trigger: Trigger,
    tactics: Tactics,
  ): void {
    const { random } = tactics;
    const now = this.scheduler.now();
    const enabled = actions.filter(({ kind }) =>
      !this.plan.disabled?.includes(kind)
    );
    if (!this.#makeRoom(enabled, tactics)) return;
    for (const action of enabled) {
      const { kind, target, delay, duration, direction, selection } = action;
      const nodes = this.#nodesOf(target, trigger, random);
      const from = now + (trigger.after ?? 0) + (delay ?? drawDelay(random));
      const until = from + duration * random.logUniform(0.7, 1.4);
      if (isMessageFault(kind)) {
        const shape = selection === "same shape" ? trigger.shape : undefined;
        const isOnce = selection === "one";
        this.#messageFaults.add({
          kind,
          nodes,
          direction,
          shape,
          isOnce,
          from,
          until: Math.min(until, from + MAX_HOLD),
        });
      } else {
        this.#scheduleFault(kind, nodes, from, until, random);
      }
    }
  }

  /**
   * Enforces the limit on active faults, which lets the cluster make progress.
   * Returns whether the actions may be performed.
   */
  #makeRoom(actions: readonly Action[], tactics: Tactics): boolean {
    if (!actions.some(({ kind }) => blocksProgress(kind))) return true;
    const now = this.scheduler.now();
    this.#active = this.#active.filter(({ until }) => until > now);
    const excess = this.#active.length + 1 - tactics.maxActive;
    if (excess <= 0) return true;
    if (!tactics.replacesOldest) return false;
    for (const { endSteps, endTimers } of this.#active.splice(0, excess)) {
      for (const timer of endTimers) timer.cancel();
      this.#schedule(endSteps, now, tactics.random);
    }
    return true;
  }

  #scheduleFault(
    kind: ClusterFaultKind,
    nodes: readonly string[],
    from: number,
    until: number,
    random: Random,
  ): void {
    const { begin, end } = this.#clusterFaults.stepsOf(kind, nodes, random);
    if (begin.length === 0) return;
    // Begin after the end steps of any fault that this fault replaces.
    this.#schedule(begin, from + MAX_OFFSET, random);
    const endTimers = this.#schedule(end, until + MAX_OFFSET, random);
    if (blocksProgress(kind)) {
      this.#active.push({ until, endSteps: end, endTimers });
    }
  }

  #nodesOf(target: Target, { node, peer }: Trigger, random: Random): string[] {
    const { nodeIds } = this;
    const other = peer !== undefined && nodeIds.includes(peer)
      ? peer
      : random.pick(nodeIds);
    switch (target) {
      case "node":
        return [node];
      case "peer":
        return [other];
      case "both":
        return [...new Set([node, other])];
      case "random":
        return [random.pick(nodeIds)];
      case "subset":
        return subset(nodeIds, random);
    }
  }

  /** Schedules steps for an instant shortly after `time`. */
  #schedule(
    steps: readonly UntimedStep[],
    time: number,
    random: Random,
  ): Timer[] {
    const offset = MAX_OFFSET * random.float();
    const at = (Math.floor((time + offset) * RESOLUTION) + 1) / RESOLUTION;
    return steps.map((step) =>
      this.scheduler.at(at, () => this.#inject({ at, ...step }))
    );
  }

  #inject(step: FaultStep): void {
    if (step.do === "kill" && this.#kills >= (this.plan.maxKills ?? Infinity)) {
      return;
    }
    // The step may make a node send messages, whose steps come after this one.
    const index = this.steps.length;
    if (!this.runner.inject(step)) return;
    this.steps.splice(index, 0, step);
    if (step.do === "kill") this.#kills++;
  }
}
