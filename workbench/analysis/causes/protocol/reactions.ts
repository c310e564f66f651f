/**
 * Links the requests that nodes sent to the deliveries that triggered them.
 *
 * A journal does not record why a node sent a message. In a simulation, a
 * handler sends its requests at the same virtual time as the delivery, so the
 * link is clear. A real process reacts after a delay, so its requests are
 * linked only if requests of that type are nearly always sent while an incoming
 * request is still unanswered. This condition excludes messages that are sent
 * by a timer.
 *
 * @module
 */
import { type Message } from "../journal_view.ts";
import { contentOf, isRequest, type Traffic } from "./traffic.ts";

/**
 * The maximum time that a process on a busy machine is assumed to need to
 * react, in ms.
 */
export const REACTION_TIME = 250;
/**
 * The minimum fraction of the requests of one type that must have a likely
 * trigger for requests of that type to be linked to their triggers.
 */
const REACTIVE_SHARE = 0.8;
/**
 * The maximum number of recent deliveries to consider as possible triggers of a
 * request.
 */
const MAX_CANDIDATES = 16;

/** The requests that each delivered message triggered. */
export type Reactions = ReadonlyMap<Message, readonly Message[]>;

const cache = new WeakMap<Traffic, Reactions>();

/**
 * Returns the requests that the recipient of a message sent in reaction to it.
 */
export function reactionsTo(
  traffic: Traffic,
  message: Message,
): readonly Message[] {
  return cache.getOrInsertComputed(traffic, linkReactions).get(message) ?? [];
}

function linkReactions(traffic: Traffic): Reactions {
  const requests = traffic.journal.messages
    .filter((message) => traffic.isNode(message.from) && isRequest(message));
  const triggers = findTriggers(traffic, requests);
  const hasTriggers = (group: readonly Message[]): boolean =>
    group.filter((request) => triggers.has(request)).length >=
      REACTIVE_SHARE * group.length;
  const reactions = new Map<Message, Message[]>();
  for (const group of Map.groupBy(requests, ({ type }) => type).values()) {
    const isReactive = hasTriggers(group) || hasTriggers(firstAttempts(group));
    for (const request of group) {
      const trigger = triggers.get(request);
      if (trigger && (isReactive || trigger.ended === request.sent)) {
        reactions.getOrInsert(trigger, []).push(request);
      }
    }
  }
  return reactions;
}

/**
 * Filters out retries, because they are triggered by timers rather than by
 * deliveries.
 */
function firstAttempts(requests: readonly Message[]): Message[] {
  const attempts = Map.groupBy(
    requests,
    (request) => `${request.from} ${request.to} ${contentOf(request)}`,
  );
  return [...attempts.values()].map(([first]) => first);
}

/** Returns the most likely trigger of each request that has one. */
function findTriggers(
  traffic: Traffic,
  requests: readonly Message[],
): Map<Message, Message> {
  const triggers = new Map<Message, Message>();
  /** For each request, the incoming request on whose behalf it was sent. */
  const origins = new Map<Message | undefined, Message | undefined>();
  const originOf = (delivery: Message): Message | undefined =>
    delivery.isReply
      ? origins.get(traffic.journal.requestOf(delivery))
      : delivery;
  for (const request of requests) {
    const { from, sent, id } = request;
    const recent = traffic.lastDeliveries(from, sent, MAX_CANDIDATES, id)
      .filter(({ ended }) => sent - ended <= REACTION_TIME);
    const candidates = recent.filter((delivery) => {
      const origin = originOf(delivery);
      return origin !== undefined && isRequest(origin) &&
        (traffic.replyTo(origin)?.id ?? Infinity) > id;
    });
    const last = recent.at(-1);
    const trigger = last?.ended === sent
      ? last
      : candidates.findLast((delivery) =>
        sharesValue(originOf(delivery), request)
      ) ??
        candidates.at(-1);
    if (trigger === undefined) continue;
    triggers.set(request, trigger);
    origins.set(request, originOf(trigger));
  }
  return triggers;
}

/**
 * Checks whether two messages have a field value in common, apart from the
 * type.
 */
function sharesValue(origin: Message | undefined, request: Message): boolean {
  const { type: _, ...fields } = origin?.payload ?? {};
  const values = Object.values(request.payload);
  return Object.values(fields).some((value) => values.includes(value));
}
