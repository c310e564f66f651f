/**
 * Describes the steps that damage a value, whatever the workload. A sentence
 * names nodes and messages, because the journal cannot distinguish handlers.
 *
 * @module
 */
import { stringifyJson, truncate } from "@glomers/common";
import { nameOf } from "../message_index.ts";
import {
  type ClientCall,
  type Delivery,
  type ServiceAccess,
} from "./ledger.ts";

/** The number of characters of a quoted value. */
const MAX_VALUE = 48;

export interface DamagingStep {
  readonly moment: Delivery;
  readonly text: string;
  /** The type of cause, by which its lesson is found. */
  readonly type?: string;
  /** Whether the step is the handling of the message rather than its sending. */
  readonly isHandling?: boolean;
  /** The other messages that the text rests on. */
  readonly evidence: readonly Delivery[];
}

export const show = (value: unknown): string =>
  value === undefined ? "nothing" : truncate(stringifyJson(value), MAX_VALUE);

export const callName = ({ arrival }: ClientCall): string =>
  nameOf(arrival.message);

export const actorOf = ({ message }: Delivery): string =>
  `${message.forwarder ?? message.src}'s ${nameOf(message)}`;

/** Adds a sentence to a step, with the messages that the sentence rests on. */
export const followedBy = (
  step: DamagingStep,
  sentence: string,
  ...evidence: Delivery[]
): DamagingStep => ({
  ...step,
  text: `${step.text} ${sentence}`,
  evidence: [...step.evidence, ...evidence],
});

function accessed(
  { moment, previous }: ServiceAccess,
  predicate: string,
  type: string,
): DamagingStep {
  const text = `${actorOf(moment)} ${predicate}.`;
  return { moment, text, type, evidence: previous ? [previous.moment] : [] };
}

export const replaced = (write: ServiceAccess): DamagingStep =>
  accessed(
    write,
    `replaced ${show(write.before)} with ${
      show(write.after)
    } in ${write.place}`,
    "went-back",
  );

/** Describes a write that replaced another value than its node had read. */
export function lostUpdate(
  write: ServiceAccess,
  read: ServiceAccess,
): DamagingStep {
  const [reader, seen] = [actorOf(read.moment), show(read.reply.value)];
  const remark = read.previous === write.previous
    ? `Before that, ${reader} was stale and found ${seen}.`
    : `The replaced value had been written after ${reader}, which found ${seen}.`;
  return {
    ...followedBy(replaced(write), remark, read.moment),
    type: "overwritten",
  };
}

export const staleRead = (read: ServiceAccess): DamagingStep =>
  accessed(
    read,
    `was stale: it found ${
      show(read.reply.value)
    } in ${read.place}, which already held ${show(read.before)}`,
    "stale-read",
  );

/** Describes a rejected write whose call was nevertheless acknowledged. */
export const failed = (write: ServiceAccess, call: ClientCall): DamagingStep =>
  followedBy(
    accessed(
      write,
      `failed while ${write.place} held ${show(write.before)}`,
      "failed-cas",
    ),
    `${call.arrival.node} then acknowledged ${callName(call)}.`,
    call.arrival,
  );

/** Describes a call whose handler gave the wrong reply. */
export const handled = (
  { arrival }: ClientCall,
  predicate: string,
  ...evidence: Delivery[]
): DamagingStep => ({
  moment: arrival,
  text: `${arrival.node} ${predicate}.`,
  isHandling: true,
  evidence,
});
