/**
 * Describes the steps that damage a value, whatever the workload. A sentence
 * names nodes and messages, because the journal cannot distinguish handlers.
 *
 * @module
 */
import { stringifyJson, truncate } from "@glomers/common";
import { nameOf } from "../message_index.ts";
import { type ClientCall, type Delivery } from "./ledger.ts";
import { type StoreRequest } from "@glomers/analysis/queries";

/** The number of characters of a quoted value. */
const MAX_VALUE = 48;

type Event = Delivery | StoreRequest;

export interface DamagingStep {
  readonly event: Event;
  readonly text: string;
  /** The type of cause, by which its lesson is found. */
  readonly type?: string;
  /** Whether the step is the handling of the message rather than its sending. */
  readonly isHandling?: boolean;
  /** The other messages that the text rests on. */
  readonly evidence: readonly Event[];
}

export const show = (value: unknown): string =>
  value === undefined ? "nothing" : truncate(stringifyJson(value), MAX_VALUE);

export const callName = ({ arrival }: ClientCall): string =>
  nameOf(arrival.message);

export const actorOf = (event: Event): string =>
  "reply" in event
    ? `${event.node}'s ${nameOf(event.request)}`
    : `${event.message.forwarder ?? event.message.src}'s ${
      nameOf(event.message)
    }`;

/** Adds a sentence to a step, with the messages that the sentence rests on. */
export const followedBy = (
  step: DamagingStep,
  sentence: string,
  ...evidence: Event[]
): DamagingStep => ({
  ...step,
  text: `${step.text} ${sentence}`,
  evidence: [...step.evidence, ...evidence],
});

function accessed(
  event: StoreRequest,
  predicate: string,
  type: string,
): DamagingStep {
  const text = `${actorOf(event)} ${predicate}.`;
  return {
    event,
    text,
    type,
    evidence: event.previous ? [event.previous] : [],
  };
}

export const replaced = (write: StoreRequest): DamagingStep =>
  accessed(
    write,
    `replaced ${show(write.previous?.value)} with ${
      show(write.value)
    } in ${write.location}`,
    "went-back",
  );

/** Describes a write that replaced another value than its node had read. */
export function lostUpdate(
  write: StoreRequest,
  read: StoreRequest,
): DamagingStep {
  const [reader, seen] = [actorOf(read), show(read.value)];
  const remark = read.previous === write.previous
    ? `Before that, ${reader} was stale and found ${seen}.`
    : `The replaced value had been written after ${reader}, which found ${seen}.`;
  return {
    ...followedBy(replaced(write), remark, read),
    type: "overwritten",
  };
}

export const staleRead = (read: StoreRequest): DamagingStep =>
  accessed(
    read,
    `was stale: it found ${
      show(read.value)
    } in ${read.location}, which already held ${show(read.previous?.value)}`,
    "stale-read",
  );

/** Describes a rejected write whose call was nevertheless acknowledged. */
export const failed = (write: StoreRequest, call: ClientCall): DamagingStep =>
  followedBy(
    accessed(
      write,
      `failed while ${write.location} held ${show(write.previous?.value)}`,
      "failed-cas",
    ),
    `${call.arrival.node} then acknowledged ${callName(call)}.`,
    call.arrival,
  );

/** Describes a call whose handler gave the wrong reply. */
export const handled = (
  { arrival }: ClientCall,
  predicate: string,
  ...evidence: Event[]
): DamagingStep => ({
  event: arrival,
  text: `${arrival.node} ${predicate}.`,
  isHandling: true,
  evidence,
});
