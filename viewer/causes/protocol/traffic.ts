/**
 * Causal links between the messages of a run.
 *
 * A journal does not record why a node sent a message. Under virtual time, a
 * handler sends at the instant of the delivery that triggered it. A process needs
 * a moment, so its messages are linked only if their type nearly always follows
 * a delivery, which is not true of messages that a timer sends.
 *
 * @module
 */
import { countLeading } from "../../../checkers/util/count_leading.ts";
import { type RunDocument } from "../../run/document.ts";
import { JournalView, type Message, sentDuring } from "../journal_view.ts";

/** The longest time in which a process is assumed to react, in ms. */
export const REACTION_TIME = 25;
/** The share of a type's messages that must follow a delivery to be linked. */
const REACTIVE_SHARE = 0.8;
/** The longest time to an answer that still counts as prompt, in ms. */
const PROMPT = 250;

/** How the delivered requests of one type were answered. */
export interface Answers {
  readonly delivered: readonly Message[];
  readonly isEverAnswered: boolean;
  readonly isEverPrompt: boolean;
}

/** Returns the body's JSON without its `msg_id`, which retries have in common. */
export const contentOf = ({ text }: Message): string =>
  text.replace(/"msg_id":\d+,?/, "");

/** Checks whether a message asks for a reply. */
export const isRequest = (message: Message): boolean =>
  !message.isReply && (message.body.msg_id ?? undefined) !== undefined;

/** The messages of a run, with the links between them. */
export class Traffic {
  readonly journal: JournalView;
  readonly #nodes: ReadonlySet<string>;
  readonly #deliveries = new Map<string, readonly Message[]>();
  readonly #answers = new Map<string, Answers>();
  readonly #truncated = new Map<string, number>();
  #reactions: ReadonlyMap<Message, readonly Message[]> | undefined;

  constructor(readonly run: RunDocument) {
    this.journal = JournalView.of(run);
    this.#nodes = new Set(run.nodes);
  }

  isNode(id: string): boolean {
    return this.#nodes.has(id);
  }

  /** Returns the messages that nodes sent to nodes. */
  peerMessages(): Message[] {
    return this.journal.messages
      .filter(({ from, to }) => this.isNode(from) && this.isNode(to));
  }

  /** Returns the messages that a node received, in the order of delivery. */
  deliveriesTo(node: string): readonly Message[] {
    return this.#deliveries.getOrInsertComputed(
      node,
      () =>
        this.journal.sentTo(node).filter(({ isDelivered }) => isDelivered)
          .toSorted((a, b) => a.ended - b.ended),
    );
  }

  /** Returns the last delivery before a time, or before a message at that time. */
  lastDelivery(
    node: string,
    time: number,
    beforeId: number = Infinity,
  ): Message | undefined {
    const deliveries = this.deliveriesTo(node);
    const count = countLeading(deliveries.length, (i) => {
      const { ended, id } = deliveries[i];
      return ended < time || ended === time && id < beforeId;
    });
    return deliveries[count - 1];
  }

  /** Returns the requests that the recipient of a message sent in reaction to it. */
  reactionsTo(message: Message): readonly Message[] {
    this.#reactions ??= this.#linkReactions();
    return this.#reactions.get(message) ?? [];
  }

  /** Returns the first reply that was sent to a request. */
  replyTo(request: Message): Message | undefined {
    return this.journal.repliesTo(request)[0];
  }

  /** Checks whether the journal proves that a request has no reply. */
  isUnanswered(request: Message): boolean {
    const { from, to, sent } = request;
    const lastTruncated = this.#truncated.getOrInsertComputed(
      `${to} ${from}`,
      () =>
        this.journal.between(to, from)
          .findLast(({ isReadable }) => !isReadable)?.sent ?? -Infinity,
    );
    if (!this.journal.isComplete || lastTruncated >= sent) return false;
    if (this.replyTo(request) !== undefined) return false;
    // A reply to a retry with the same `msg_id` answers this request too.
    const id = request.body.msg_id;
    return id === undefined ||
      !sentDuring(this.journal.between(to, from), sent)
        .some(({ body }) => body.in_reply_to === id);
  }

  /** Returns how the nodes answered the messages of a type. */
  answersTo(type: string): Answers {
    return this.#answers.getOrInsertComputed(type, () => {
      const delivered = this.journal.messages.filter((message) =>
        message.type === type && message.isDelivered && this.isNode(message.to)
      );
      const delays = delivered.flatMap((request) => {
        const reply = this.replyTo(request);
        return reply === undefined ? [] : [reply.sent - request.ended];
      });
      return {
        delivered,
        isEverAnswered: delays.length > 0 ||
          !delivered.every((request) => this.isUnanswered(request)),
        isEverPrompt: delays.some((delay) => delay <= PROMPT),
      };
    });
  }

  #linkReactions(): ReadonlyMap<Message, readonly Message[]> {
    const reactions = new Map<Message, Message[]>();
    const requests = this.journal.messages
      .filter((message) => this.isNode(message.from) && isRequest(message));
    for (const group of Map.groupBy(requests, ({ type }) => type).values()) {
      const links = group.flatMap((request) => {
        const trigger = this.lastDelivery(
          request.from,
          request.sent,
          request.id,
        );
        return trigger && request.sent - trigger.ended <= REACTION_TIME
          ? [{ trigger, request }]
          : [];
      });
      const isReactive = links.length >= REACTIVE_SHARE * group.length;
      for (const { trigger, request } of links) {
        if (isReactive || trigger.ended === request.sent) {
          reactions.getOrInsert(trigger, []).push(request);
        }
      }
    }
    return reactions;
  }
}
