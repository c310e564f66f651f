/**
 * Decides which events of a run trigger faults.
 *
 * @module
 */
import { type Action, type Rule, type Tactics } from "./tactics.ts";

/** The share of a run's events up to which a kind of event counts as rare. */
const RARE_SHARE = 0.01;

/** The past occurrences of one kind of event. */
interface Occurrences {
  count: number;
  /** The last time at each node. It is tracked only if the event has a rule. */
  readonly lastSeen: Map<string, number>;
  /** The last time at which the event triggered its rule. */
  lastTriggered: number;
}

export class Reactions {
  readonly #byEvent = new Map<number, Occurrences>();
  #total = 0;

  /** Records an event, and returns the faults that it triggers, if any. */
  to(
    event: number,
    node: string,
    now: number,
    tactics: Tactics,
  ): readonly Action[] | undefined {
    const occurrences = this.#byEvent.getOrInsertComputed(
      event,
      () => ({ count: 0, lastSeen: new Map(), lastTriggered: -Infinity }),
    );
    occurrences.count++;
    this.#total++;
    const rule = tactics.ruleFor(event);
    if (rule === undefined) {
      const isRare = occurrences.count <= RARE_SHARE * this.#total;
      const reacts = isRare && tactics.random.chance(tactics.rareEventChance);
      return reacts ? [tactics.drawAction()] : undefined;
    }
    const isTriggered = isEligible(rule, occurrences, node, now) &&
      tactics.random.chance(rule.chance);
    occurrences.lastSeen.set(node, now);
    if (!isTriggered) return undefined;
    occurrences.lastTriggered = now;
    return rule.actions;
  }
}

function isEligible(
  { quietTime, cooldown }: Rule,
  { lastSeen, lastTriggered }: Occurrences,
  node: string,
  now: number,
): boolean {
  return now - (lastSeen.get(node) ?? -Infinity) >= quietTime &&
    now - lastTriggered >= cooldown;
}
