/**
 * Links the requests that nodes sent to the deliveries that triggered them.
 *
 * A journal does not record why a node sent a message. In a simulation, a
 * handler sends its requests at the same virtual time as the delivery. Only
 * such requests are linked, so a process that runs in real time has no links.
 *
 * @module
 */
import { type JournalMessage } from "../journal_view.ts";
import { isRequest, type Traffic } from "./traffic.ts";

/** The requests that each delivered message triggered. */
type Reactions = ReadonlyMap<JournalMessage, readonly JournalMessage[]>;

const cache = new WeakMap<Traffic, Reactions>();

/**
 * Returns the requests that the recipient of a message sent in reaction to it.
 */
export function reactionsTo(
  traffic: Traffic,
  message: JournalMessage,
): readonly JournalMessage[] {
  return cache.getOrInsertComputed(traffic, linkReactions).get(message) ?? [];
}

function linkReactions(traffic: Traffic): Reactions {
  const reactions = new Map<JournalMessage, JournalMessage[]>();
  for (const request of traffic.journal.messages) {
    const { from, sent, id } = request;
    if (!traffic.isNode(from) || !isRequest(request)) continue;
    const trigger = traffic.lastDelivery(from, sent, id);
    if (trigger?.ended === sent) {
      reactions.getOrInsert(trigger, []).push(request);
    }
  }
  return reactions;
}
