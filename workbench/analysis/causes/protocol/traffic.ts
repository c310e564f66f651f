/**
 * Provides the queries about deliveries and replies that several protocol
 * analyses use.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type RunDocument } from "../../run/document.ts";
import { type JournalMessage, JournalView } from "../journal_view.ts";

/** How the delivered requests of one type were answered. */
export interface Answers {
  readonly delivered: readonly JournalMessage[];
  readonly isEverAnswered: boolean;
}

/**
 * Returns the body's JSON without its `msg_id`, so that a request and its
 * retries produce the same text.
 */
export const contentOf = ({ text }: JournalMessage): string =>
  text.replace(/"msg_id":\d+,?/, "");

/** Checks whether a message asks for a reply. */
export const isRequest = (message: JournalMessage): boolean =>
  !message.isReply && (message.body.msg_id ?? undefined) !== undefined;

/** The messages of a run, indexed by recipient and by type. */
export class Traffic {
  readonly journal: JournalView;
  readonly #nodes: ReadonlySet<string>;
  readonly #deliveries = new Map<string, readonly JournalMessage[]>();
  readonly #answers = new Map<string, Answers>();

  constructor(readonly run: RunDocument) {
    this.journal = JournalView.of(run);
    this.#nodes = new Set(run.nodes);
  }

  isNode(id: string): boolean {
    return this.#nodes.has(id);
  }

  /** Returns the messages that a node received, in the order of delivery. */
  deliveriesTo(node: string): readonly JournalMessage[] {
    return this.#deliveries.getOrInsertComputed(
      node,
      () =>
        this.journal.sentTo(node).filter(({ isDelivered }) => isDelivered)
          .toSorted((a, b) => a.ended - b.ended),
    );
  }

  /**
   * Returns the last message delivered to a node up to `time`. A message that
   * was delivered exactly at `time` counts only if its ID is less than
   * `beforeId`.
   */
  lastDelivery(
    node: string,
    time: number,
    beforeId: number = Infinity,
  ): JournalMessage | undefined {
    const deliveries = this.deliveriesTo(node);
    const count = countLeading(deliveries.length, (i) => {
      const { ended, id } = deliveries[i];
      return ended < time || ended === time && id < beforeId;
    });
    return deliveries[count - 1];
  }

  /** Returns the first reply that was sent to a request. */
  replyTo(request: JournalMessage): JournalMessage | undefined {
    return this.journal.repliesTo(request)[0];
  }

  /**
   * Checks whether a fault was active between the delivery of a message and a
   * deadline, and the recipient communicates with other nodes. Even a correct
   * node may then be unable to answer, for example because the cluster has no
   * leader.
   */
  isDisturbed({ to, ended }: JournalMessage, deadline: number): boolean {
    const isCooperating = this.journal.sentBy(to)
      .some((message) => this.isNode(message.to));
    return isCooperating &&
      this.run.faults.some(({ start, end = Infinity }) =>
        start <= deadline && end >= ended
      );
  }

  /** Returns how the nodes answered the messages of a type. */
  answersTo(type: string): Answers {
    return this.#answers.getOrInsertComputed(type, () => {
      const delivered = this.journal.messages.filter((message) =>
        message.type === type && message.isDelivered && this.isNode(message.to)
      );
      return {
        delivered,
        isEverAnswered: !delivered.every((request) =>
          this.journal.isUnanswered(request)
        ),
      };
    });
  }
}
