/**
 * Parsed and indexed access to the messages of a run, for its causes, its path
 * and its pictures.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { countLeading, parseNumbers } from "@glomers/common";
import {
  type Fate,
  fates,
  type Messages,
  type Operation,
  ROUNDING,
  type RunDocument,
} from "../run/document.ts";
import { Exchanges, exchangesIn } from "../run/exchanges.ts";
import { messageId } from "../run/references.ts";

/** The fields of a message body. */
export type JournalBody = Readonly<Record<string, unknown>>;

/** A message of the journal. In a run's document, times are in ms since its start. */
export class JournalMessage {
  /** The message's ID in the journal. Findings refer to messages by this ID. */
  readonly id: number;
  readonly from: string;
  readonly to: string;
  /** The `type` of the body. */
  readonly type: string;
  readonly sent: number;
  /**
   * The time at which the message was first delivered or was dropped, or NaN if
   * it is still in flight.
   */
  readonly ended: number;
  readonly fate: Fate;
  /** The body as JSON, which may be truncated. */
  readonly text: string;
  #parsed: JournalBody | null | undefined;

  /**
   * @param position the index in the document's message list. Findings refer to
   * messages by `id` instead.
   */
  constructor(messages: Messages, readonly position: number) {
    this.id = messageId(messages, position);
    this.from = messages.names[messages.from[position]];
    this.to = messages.names[messages.to[position]];
    this.type = messages.types[messages.type[position]];
    this.sent = messages.sent[position];
    this.ended = messages.ended[position];
    this.fate = fates[messages.fate[position]];
    this.text = messages.bodies[position];
  }

  get isDelivered(): boolean {
    return this.fate === "arrived";
  }

  get isDropped(): boolean {
    return this.fate !== "arrived" && this.fate !== "under way";
  }

  /** The parsed body, or an empty object if {@linkcode isReadable} is false. */
  get body(): JournalBody {
    return this.#parse() ?? {};
  }

  /** Whether the body was stored in full and can be parsed. */
  get isReadable(): boolean {
    return this.#parse() !== null;
  }

  /** Whether the body has an `in_reply_to`. */
  get isReply(): boolean {
    return (this.body.in_reply_to ?? undefined) !== undefined;
  }

  /**
   * The body without `msg_id` and `in_reply_to`. A request and its retries have
   * the same payload.
   */
  get payload(): JournalBody {
    const { msg_id: _id, in_reply_to: _request, ...payload } = this.body;
    return payload;
  }

  #parse(): JournalBody | null {
    if (this.#parsed === undefined) this.#parsed = parseBody(this.text);
    return this.#parsed;
  }
}

/** Parses a body. Returns null if it is truncated or damaged. */
function parseBody(text: string): JournalBody | null {
  if (!text.startsWith("{") || !text.endsWith("}")) return null;
  try {
    return parseNumbers(text) as JournalBody;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

type RunWithJournal = Pick<RunDocument, "messages" | "clients" | "operations">;

const views = new WeakMap<RunDocument, JournalView>();

/**
 * An index of the messages of a run. All methods list messages in the order in
 * which they were sent.
 */
export class JournalView {
  readonly messages: readonly JournalMessage[];
  /**
   * Whether the document contains every message of the run. Proving that
   * something was never sent requires a complete journal in which the relevant
   * bodies are readable (see {@linkcode JournalMessage.isReadable}).
   */
  readonly isComplete: boolean;
  readonly #run: RunWithJournal;
  readonly #bySender: ReadonlyMap<string, readonly JournalMessage[]>;
  readonly #byRecipient: ReadonlyMap<string, readonly JournalMessage[]>;
  readonly #byLink: ReadonlyMap<string, readonly JournalMessage[]>;
  #cachedExchanges: Exchanges | undefined;

  /** Returns the view of a run, which is empty if the run has no journal. */
  static of(run: RunDocument): JournalView {
    return views.getOrInsertComputed(run, () => new JournalView(run));
  }

  constructor(run: RunWithJournal) {
    const { messages } = run;
    this.#run = run;
    this.messages = messages === undefined ? [] : Array.from(
      { length: messages.count },
      (_, position) => new JournalMessage(messages, position),
    );
    this.isComplete = isComplete(run, this.messages);
    this.#bySender = Map.groupBy(this.messages, ({ from }) => from);
    this.#byRecipient = Map.groupBy(this.messages, ({ to }) => to);
    this.#byLink = Map.groupBy(
      this.messages,
      ({ from, to }) => `${from} ${to}`,
    );
  }

  get #exchanges(): Exchanges {
    const { messages } = this.#run;
    return this.#cachedExchanges ??= messages
      ? exchangesIn(messages)
      : new Exchanges([]);
  }

  sentBy(sender: string): readonly JournalMessage[] {
    return this.#bySender.get(sender) ?? [];
  }

  sentTo(recipient: string): readonly JournalMessage[] {
    return this.#byRecipient.get(recipient) ?? [];
  }

  between(sender: string, recipient: string): readonly JournalMessage[] {
    return this.#byLink.get(`${sender} ${recipient}`) ?? [];
  }

  /**
   * Returns the replies to a request, including replies that were not
   * delivered.
   */
  repliesTo(request: JournalMessage): readonly JournalMessage[] {
    return this.#exchanges.repliesTo(request.position).map((reply) =>
      this.messages[reply]
    );
  }

  /** Checks whether the journal proves that a request has no reply. */
  isUnanswered(request: JournalMessage): boolean {
    return this.isComplete && this.#exchanges.isUnanswered(request.position);
  }

  /** Returns the request that a message replies to. */
  requestOf(reply: JournalMessage): JournalMessage | undefined {
    const receipt = this.#exchanges.receiptOf(reply.position);
    return receipt && this.messages[receipt.request.position];
  }

  /** Returns the time of the delivery that a message replies to. */
  receiptTimeOf(reply: JournalMessage): number | undefined {
    const receipt = this.#exchanges.receiptOf(reply.position);
    return receipt && receipt.time + ROUNDING;
  }

  /** Checks whether a message shows a `msg_id` and no `in_reply_to`. */
  isRequest({ position }: JournalMessage): boolean {
    return this.#exchanges.isRequest(position);
  }

  /**
   * Returns the next copy of a client's request, which a node forwarded with the
   * client's name as its `src`.
   */
  forwardOf(request: JournalMessage): JournalMessage | undefined {
    const copy = this.#exchanges.forwards.get(request.position);
    return copy === undefined ? undefined : this.messages[copy];
  }

  /** Returns all requests that nodes forwarded in the name of a client. */
  forwarded(): readonly JournalMessage[] {
    return [...this.#exchanges.forwards.values()].map((copy) =>
      this.messages[copy]
    );
  }

  /** Returns the first request that a client sent for an operation. */
  clientRequest(operation: Operation): JournalMessage | undefined {
    const { client, node, start, end = Infinity } = operation;
    const candidates = (this.#run.clients[client]?.ids ?? []).flatMap((id) => {
      const sent = this.sentBy(id);
      return sent[countLeading(sent.length, (i) => isBefore(sent[i], start))] ??
        [];
    }).filter(({ to, sent }) => to === node && sent <= end + ROUNDING);
    return candidates.at(0);
  }

  /**
   * Returns the messages among nodes and services, excluding messages to and
   * from clients.
   */
  serverMessages(): readonly JournalMessage[] {
    return this.messages.filter(({ from, to }) =>
      !isClient(from) && !isClient(to)
    );
  }
}

const isBefore = ({ sent }: JournalMessage, time: number): boolean =>
  sent < time - ROUNDING;

/** Returns the messages that were sent between `start` and `end`, inclusive. */
export function sentDuring(
  messages: readonly JournalMessage[],
  start: number,
  end: number = Infinity,
): readonly JournalMessage[] {
  const { length } = messages;
  return messages.slice(
    countLeading(length, (i) => isBefore(messages[i], start)),
    countLeading(length, (i) => messages[i].sent <= end + ROUNDING),
  );
}

/**
 * Returns whether the journal contains every message of the run. Message IDs
 * are consecutive, so sampling and damaged lines show up as gaps. A journal
 * counts as truncated if it ends before the last successful operation began.
 */
function isComplete(
  run: RunWithJournal,
  messages: readonly JournalMessage[],
): boolean {
  const last = messages.at(-1);
  if (last === undefined || run.messages?.sampling !== 1) return false;
  const lastAnswered = run.operations.findLast(({ type }) => type === "ok");
  return last.id === messages.length - 1 &&
    !isBefore(last, lastAnswered?.start ?? 0);
}
