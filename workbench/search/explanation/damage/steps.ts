/**
 * Describes the steps that damage a value, whatever the workload. A sentence
 * names nodes and messages, because the journal cannot distinguish handlers.
 *
 * @module
 */
import { sameJson, stringifyJson, truncate } from "@glomers/common";
import { nameOf } from "../message_index.ts";
import { type Moment } from "../moments.ts";
import {
  type Access,
  type Call,
  type Delivery,
  type Ledger,
  type Write,
} from "./ledger.ts";

/** The number of characters of a quoted value. */
const MAX_VALUE = 48;

export interface DamagingStep {
  readonly moment: Moment;
  readonly text: string;
  /** The type of cause, by which its lesson is found. */
  readonly type?: string;
  /** Whether the step is the sending of the message rather than its handling. */
  readonly isSending?: boolean;
  /** The other moments that the text mentions. */
  readonly evidence?: readonly Moment[];
}

export const show = (value: unknown): string =>
  value === undefined ? "nothing" : truncate(stringifyJson(value), MAX_VALUE);

export const callName = ({ arrival }: Call): string => nameOf(arrival.message);

export function actorOf({ message, node }: Moment): string {
  if (message === undefined) return node;
  const sender = message.forwarder ?? message.src;
  return `${sender}'s ${nameOf(message)}`;
}

/** Describes a write, followed by a remark on what is wrong with it. */
export function written(
  { moment, place, variable, before, after }: Write,
  remark: string,
  type?: string,
): DamagingStep {
  const actor = variable && moment.message
    ? `Handling ${nameOf(moment.message)}`
    : actorOf(moment);
  const change = before === undefined
    ? `stored ${show(after)}`
    : `replaced ${show(before)} with ${show(after)}`;
  const text = `${actor} ${change} in ${place}. ${remark}`;
  return { moment, text, type, isSending: variable === undefined };
}

/** Describes a plain write that was overtaken or followed an outdated read. */
export function overwritten(
  write: Write,
  ledger: Ledger,
): DamagingStep | undefined {
  const { moment, place, before } = write;
  const { message } = moment;
  if (message?.type !== "write") return undefined;
  const previous = ledger.writes.findLast((other) =>
    other.place === place && other.moment.index < moment.index
  );
  const origin = ledger.index.originOf(message);
  if (
    origin && previous?.moment.message.src === message.src &&
    ledger.index.sentAt(previous.moment.message) > origin.time &&
    ledger.index.requestOf(origin.message ?? message)?.message?.type !== "read"
  ) {
    const remark = `It had been sent before ${
      nameOf(previous.moment.message)
    }, but arrived after it.`;
    return {
      ...written(write, remark, "went-back"),
      evidence: [previous.moment],
    };
  }
  const reads = ledger.reads.filter((read) =>
    read.place === place && read.moment.message.src === message.src &&
    read.moment.index < (origin?.index ?? 0)
  );
  const read = reads.find(({ moment }) => moment.sent[0] === origin?.message) ??
    reads.at(-1);
  if (!previous || !read || sameJson(read.reply.value ?? null, before)) {
    return undefined;
  }
  const [reader, seen] = [actorOf(read.moment), show(read.reply.value)];
  const remark = read.moment.index < previous.moment.index
    ? `The replaced value had been written after ${reader}, which found ${seen}.`
    : `Before that, ${reader} was stale and found ${seen}.`;
  return {
    ...written(write, remark, "overwritten"),
    evidence: [previous.moment, read.moment],
  };
}

export function staleRead(
  { moment, place, before, reply }: Access,
  reader: Call,
): DamagingStep {
  const text = `${actorOf(moment)} was stale: it found ${show(reply.value)} ` +
    `in ${place}, which already held ${show(before)}. ` +
    `${reader.arrival.node} then answered the client's ${callName(reader)}.`;
  return { moment, text, type: "stale-read", isSending: true };
}

/** Describes a write without effect whose call was nevertheless acknowledged. */
export function failed(
  { moment, place, before }: Access,
  call: Call,
  remark: string,
): DamagingStep {
  const outcome = moment.loss
    ? `to ${place} was lost`
    : `failed while ${place} held ${show(before)}`;
  const text = `${actorOf(moment)} ${outcome}. ${call.arrival.node} ` +
    `acknowledged ${callName(call)}${remark}.`;
  const type = moment.loss ? "never-repeated" : "failed-cas";
  return { moment, text, type, isSending: true, evidence: [call.arrival] };
}

/** Describes a call whose handler did too little or gave the wrong reply. */
export const handled = (
  { arrival }: Call,
  predicate: string,
  type?: string,
): DamagingStep => ({
  moment: arrival,
  text: `${arrival.node} ${predicate}.`,
  type,
});

/**
 * Describes how an update failed to reach a reader, unless it did reach it.
 *
 * @param carriers the messages between nodes that may contain the update
 * @param which the words that define those messages, such as "with 7001"
 */
export function undelivered(
  source: Call,
  reader: Call,
  carriers: readonly Delivery[],
  which: string,
): DamagingStep | undefined {
  const { node, index } = reader.end ?? reader.arrival;
  const inbound = carriers.filter((moment) => moment.node === node);
  if (node === source.arrival.node) return undefined;
  if (inbound.some((moment) => !moment.loss && moment.index <= index)) {
    return undefined;
  }
  const gap = `no node's message ${which} reached ${node} before it answered ${
    callName(reader)
  }`;
  const moment = inbound.findLast(({ loss }) => loss);
  if (moment === undefined) {
    return handled(
      source,
      `received ${callName(source)}, but ${gap}`,
      "never-sent",
    );
  }
  const text = `${actorOf(moment)} to ${node} was lost, and ${gap}.`;
  return { moment, text, type: "never-repeated", isSending: true };
}
