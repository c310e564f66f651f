/**
 * The events that the facts of a statement refer to.
 *
 * @module
 */
import { type Fact } from "../../checkers/findings/facts.ts";
import { type Op } from "../../checkers/history.ts";
import { bothEnds, type Message, type Recorded } from "./recorded.ts";

/** The facts that support a statement, and the events that they refer to. */
export interface Evidence {
  readonly facts: readonly Fact[];
  /** The faults, and both ends of each operation. */
  readonly events: readonly Op[];
  readonly messages: readonly Message[];
}

export function collectEvidence(
  facts: readonly Fact[],
  recorded: Recorded,
): Evidence {
  const events = facts.flatMap((fact) =>
    "operation" in fact ? bothEnds(recorded, fact.operation) : []
  );
  const ids = facts.flatMap((fact) => [
    "message" in fact ? fact.message : undefined,
    "replyTo" in fact ? fact.replyTo : undefined,
  ]);
  const messages = ids
    .filter((id) => id !== undefined)
    .flatMap((id) => recorded.messages?.get(id) ?? []);
  return { facts, events, messages };
}
