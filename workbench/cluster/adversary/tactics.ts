/**
 * Draws the parameters of an adversary's faults. Each run uses a random subset
 * of the permitted faults and has its own time scale, because different kinds
 * of fault often mask each other's effects (Groce et al., "Swarm Testing",
 * ISSTA 2012).
 *
 * @module
 */
import { type Random } from "../clock/random.ts";
import { type FaultKind, type FaultPlan } from "./fault_plan.ts";

/** The nodes that a fault affects, relative to the event that triggers it. */
export type Target = "node" | "peer" | "both" | "random" | "subset";

/** A fault, described independently of the event that triggers it. */
export interface Action {
  readonly kind: FaultKind;
  readonly target: Target;
  /**
   * The time between the event and the fault, in ms. If it is undefined, it is
   * drawn again for each event.
   */
  readonly delay: number | undefined;
  /** The duration of the fault, in ms. */
  readonly duration: number;
  /** The messages of the target that a message fault affects. */
  readonly direction: "outgoing" | "incoming";
  /** The messages that a message fault selects among those. */
  readonly selection: "one" | "same shape" | "all";
}

/** The reaction to one kind of event. */
export interface Rule {
  /** The probability that an eligible event triggers the rule. */
  readonly chance: number;
  /**
   * The time for which the event must not have occurred at the node, in ms. A
   * positive value selects the start of a burst, such as a new leader's first
   * heartbeat.
   */
  readonly quietTime: number;
  /** The minimum time between two triggers, in ms. */
  readonly cooldown: number;
  readonly actions: readonly Action[];
}

/** The probability that a permitted kind of fault is used in a phase. */
const KIND_CHANCE = 0.6;
/** The shortest fault, in ms. */
const MIN_DURATION = 2;

const TARGETS: readonly Target[] = [
  "node",
  "node",
  "node",
  "node",
  "peer",
  "both",
  "random",
  "subset",
];

/** Draws the time between an event and a fault, in ms. */
export function drawDelay(random: Random): number {
  return random.chance(1 / 2) ? 0 : random.logUniform(2, 500);
}

/** The parameters of one phase of a run. */
export class Tactics {
  /** The mean time between faults that no event triggers, in ms. */
  readonly gap: number;
  /** The maximum number of faults that are active at once. */
  readonly maxActive: number;
  /** Whether a fault beyond that limit ends the oldest fault or is skipped. */
  readonly replacesOldest: boolean;
  /**
   * The probability that a rare event without a rule triggers a random fault.
   */
  readonly rareEventChance: number;
  readonly #kinds: readonly FaultKind[];
  /** The typical duration of a fault, in ms. */
  readonly #typicalDuration: number;
  /** The probability that a kind of event has a rule. */
  readonly #ruleChance: number;
  readonly #rules = new Map<number, Rule | undefined>();

  constructor(private readonly plan: FaultPlan, readonly random: Random) {
    const { kinds, horizon } = plan;
    const chosen = kinds.filter(() => random.chance(KIND_CHANCE));
    this.#kinds = chosen.length > 0 ? chosen : [random.pick(kinds)];
    this.gap = horizon / random.logUniform(2, 50);
    this.maxActive = random.pick([1, 1, 2, 2, 3, Infinity]);
    this.replacesOldest = random.chance(1 / 2);
    this.#typicalDuration = horizon / random.logUniform(2, 40);
    this.#ruleChance = plan.isAimed ? random.pick([0, 0.05, 0.1, 0.2, 0.4]) : 0;
    this.rareEventChance = plan.isAimed ? random.pick([0, 0, 0.1, 0.3]) : 0;
  }

  /**
   * Returns the rule for a kind of event, if it has one. The rule depends only
   * on the seed and the event, so a rare event is as likely to have a rule as a
   * frequent event, and a shrunk run keeps its rules.
   */
  ruleFor(event: number): Rule | undefined {
    if (this.#ruleChance === 0) return undefined;
    if (!this.#rules.has(event)) {
      this.#rules.set(event, this.#drawRule(this.random.fork(`${event}`)));
    }
    return this.#rules.get(event);
  }

  #drawRule(random: Random): Rule | undefined {
    if (!random.chance(this.#ruleChance)) return undefined;
    const { horizon } = this.plan;

    return {
      chance: random.pick([1, 1, 0.5, 0.2]),
      quietTime: random.chance(1 / 2) ? 0 : horizon / random.logUniform(5, 100),
      cooldown: horizon / random.logUniform(5, 200),
      actions: this.drawActions(random),
    };
  }

  /** Draws the faults that follow one event. */
  drawActions(random: Random = this.random): Action[] {
    const length = random.pick([1, 1, 1, 2, 2, 3]);
    return Array.from({ length }, () => this.drawAction(random));
  }

  drawAction(random: Random = this.random): Action {
    const kind = random.pick(this.#kinds);
    // A removal does not block progress, so it can be the background for other
    // faults.
    const isLasting = kind === "membership" && random.chance(1 / 2);
    return {
      kind,
      target: random.pick(TARGETS),
      delay: random.chance(1 / 2) ? drawDelay(random) : undefined,
      duration: isLasting ? this.plan.horizon : this.#drawDuration(random),
      direction: random.pick(["outgoing", "outgoing", "incoming"]),
      selection: random.pick(["one", "one", "same shape", "all"]),
    };
  }

  /**
   * Draws a duration. Some faults ignore the phase's time scale, because many
   * bugs need a short fault during a long one.
   */
  #drawDuration(random: Random): number {
    return random.chance(2 / 3)
      ? this.#typicalDuration * random.logUniform(1 / 2, 2)
      : random.logUniform(MIN_DURATION, this.plan.horizon);
  }
}
