/**
 * Defines which reply answers which request, for causes, notes, explanations
 * and diagrams.
 *
 * A reply answers a request that its recipient sent, whose `msg_id` equals its
 * `in_reply_to`, and that had arrived when the reply was sent.
 *
 * - A node may reuse an ID for a retry, for another recipient or after a
 *   restart. A reply to a node therefore answers only the request that last
 *   arrived at the reply's sender.
 * - A client never reuses an ID, so a second request with that ID is a copy that
 *   a node forwarded in the client's name. A reply from any node answers all
 *   copies.
 * - A truncated body is paired by the IDs that remain. If its `in_reply_to` may
 *   have been cut off, it answers nothing, but the requests that it could have
 *   answered do not count as unanswered.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { countLeading } from "@glomers/common";
import { ARRIVED, type Messages, ROUNDING } from "./document.ts";

/** A message to pair. Its times may come from any clock that orders events. */
interface Transmission {
  /** The number by which {@linkcode Exchanges} refers to the message. */
  readonly position: number;
  readonly from: string;
  readonly to: string;
  /** The body as JSON, which may be truncated. */
  readonly text: string;
  readonly sent: number;
  /** The time of each delivery. */
  readonly arrivals: readonly number[];
}

/** One delivery of a request. */
interface Receipt {
  readonly request: Transmission;
  readonly time: number;
}

/** The uses of one `msg_id` on a channel. */
interface Conversation {
  /** The deliveries of the requests, in chronological order. */
  readonly receipts: Receipt[];
  lastRequest?: Transmission;
  /** The last time at which a reply was sent or delivered. */
  lastReply: number;
}

/**
 * Names the scope of a `msg_id`, which is a link for a node and the whole
 * network for a client.
 */
const channelOf = (requester: string, responder: string): string =>
  isClient(requester) ? requester : `${requester} ${responder}`;

/** The requests and replies among some messages, identified by position. */
export class Exchanges {
  readonly #messages = new Map<number, Transmission>();
  readonly #requests = new Set<number>();
  /** The delivery that each reply answers. */
  readonly #answered = new Map<number, Receipt>();
  readonly #replies = new Map<number, number[]>();
  readonly #forwards = new Map<number, number>();
  /** The conversations, by channel and ID. */
  readonly #conversations = new Map<string, Map<string, Conversation>>();
  /** The time of the last reply that matched no request, by recipient and ID. */
  readonly #lastUnmatched = new Map<string, number>();
  /** The time of the last message on each channel that may hide an ID. */
  readonly #lastTruncated = new Map<string, number>();

  /** @param messages the messages in the order in which they were sent */
  constructor(messages: Iterable<Transmission>) {
    for (const message of messages) {
      const { position, from, to, text, sent } = message;
      const { id, inReplyTo, isTruncated } = idsOf(text);
      this.#messages.set(position, message);
      const isReply = inReplyTo !== undefined;
      if (isReply) this.#addReply(message, inReplyTo);
      else if (isTruncated) this.#lastTruncated.set(channelOf(to, from), sent);
      if (id === undefined || isReply && isClient(from)) continue;
      // A node's reply that has an ID of its own can be answered in turn.
      this.#addRequest(message, id);
      if (!isReply) this.#requests.add(position);
    }
  }

  /** The next forwarded copy of each client request that has one. */
  get forwards(): ReadonlyMap<number, number> {
    return this.#forwards;
  }

  /** Checks whether a message shows a `msg_id` and no `in_reply_to`. */
  isRequest(message: number): boolean {
    return this.#requests.has(message);
  }

  /** Returns the replies to a request, including undelivered ones. */
  repliesTo(request: number): readonly number[] {
    return this.#replies.get(request) ?? [];
  }

  /**
   * Returns the delivery that a reply answers. Of a forwarded request, that is
   * the copy that the reply's sender received, or else the original.
   */
  receiptOf(reply: number): Receipt | undefined {
    return this.#answered.get(reply);
  }

  /**
   * Checks whether no message can have served as the reply to a message. That
   * also rules out a reply to a retry with the same ID, a reply from a third
   * node, and a truncated body.
   */
  isUnanswered(position: number): boolean {
    const message = this.#messages.get(position);
    if (message === undefined) throw new RangeError(`No message ${position}.`);
    const { from, to, text, sent } = message;
    const { id, isTruncated } = idsOf(text);
    if (id === undefined && isTruncated) return false;
    const channel = channelOf(from, to);
    const possibleReplies = [
      this.#lastTruncated.get(channel),
      ...id === undefined ? [] : [
        this.#conversation(channel, id).lastReply,
        this.#lastUnmatched.get(`${from} ${id}`),
      ],
    ];
    return possibleReplies.every((time = -Infinity) => time < sent);
  }

  #conversation(channel: string, id: string): Conversation {
    return this.#conversations.getOrInsertComputed(channel, () => new Map())
      .getOrInsertComputed(id, () => ({ receipts: [], lastReply: -Infinity }));
  }

  #addRequest(request: Transmission, id: string): void {
    const { position, from, to, arrivals } = request;
    const conversation = this.#conversation(channelOf(from, to), id);
    const { receipts, lastRequest } = conversation;
    if (isClient(from) && lastRequest !== undefined) {
      this.#forwards.set(lastRequest.position, position);
    }
    conversation.lastRequest = request;
    for (const time of arrivals) {
      receipts.splice(countUntil(receipts, time), 0, { request, time });
    }
  }

  #addReply(reply: Transmission, id: string): void {
    const { position, from, to, sent, arrivals } = reply;
    const conversation = this.#conversation(channelOf(to, from), id);
    const { receipts, lastReply } = conversation;
    conversation.lastReply = Math.max(lastReply, sent, ...arrivals);
    const count = countUntil(receipts, sent);
    if (count === 0) {
      this.#lastUnmatched.set(`${to} ${id}`, sent);
      return;
    }
    const answered = receipts.slice(isClient(to) ? 0 : count - 1, count);
    this.#answered.set(
      position,
      answered.findLast(({ request }) => request.to === from) ?? answered[0],
    );
    for (const { request } of answered) {
      const replies = this.#replies.getOrInsert(request.position, []);
      if (replies.at(-1) !== position) replies.push(position);
    }
  }
}

const countUntil = (receipts: readonly Receipt[], time: number): number =>
  countLeading(receipts.length, (i) => receipts[i].time <= time);

/** Pairs the messages of a run's document, or only those at some positions. */
export function exchangesIn(
  messages: Messages,
  positions: Iterable<number> = messages.sent.keys(),
): Exchanges {
  const { names, from, to, bodies, sent, ended, fate } = messages;
  const duplicates = Map.groupBy(messages.duplicates, ({ message }) => message);
  const arrivalsOf = (position: number): number[] =>
    fate[position] === ARRIVED
      ? [
        ended[position],
        ...duplicates.get(position)?.map(({ at }) => at) ?? [],
      ]
      : [];
  return new Exchanges(Array.from(positions, (position) => ({
    position,
    from: names[from[position]],
    to: names[to[position]],
    text: bodies[position],
    sent: sent[position],
    arrivals: arrivalsOf(position).map((time) => time - ROUNDING),
  })));
}

/** The fields that connect a reply to its request, as text. */
interface BodyIds {
  readonly id?: string;
  readonly inReplyTo?: string;
  readonly isTruncated: boolean;
}

/** An ID field with its complete value, or else any string or a brace. */
const TOKEN =
  /"(msg_id|in_reply_to)":\s*(?:([-\d.e+]+)(?=\s*[,}])|"((?:[^"\\]|\\.)*)")|"(?:[^"\\]|\\.)*"?|[{}]/g;

/** Reads the IDs of a body, ignoring those of any message nested in it. */
function idsOf(text: string): BodyIds {
  let id: string | undefined;
  let inReplyTo: string | undefined;
  let depth = 0;
  for (let match = TOKEN.exec(text); match; match = TOKEN.exec(text)) {
    const [token, field, number, string] = match;
    if (token === "{") depth++;
    else if (token === "}") depth--;
    else if (depth > 1) continue;
    else if (field === "msg_id") id = number ?? string;
    else if (field === "in_reply_to") inReplyTo = number ?? string;
  }
  return { id, inReplyTo, isTruncated: depth !== 0 || !text.endsWith("}") };
}
