/**
 * Lists the clients' calls and the accesses to stored values in a recorded run.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { sameJson, stringifyJson } from "@glomers/common";
import { type RecordedMessage } from "../../run_events.ts";
import { type MessageIndex } from "../message_index.ts";
import { type Moment } from "../moments.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The services whose keys have exactly one latest value. */
const SERVICES = ["lin-kv", "seq-kv"];

/** The arrival or the loss of a message. */
export type Delivery = Moment & { readonly message: RecordedMessage };

/** A client's request. */
export interface ClientCall {
  readonly arrival: Delivery;
  readonly request: Fields;
  /** The moment in which the node replied. */
  readonly end?: Moment;
  /** The body of the reply, unless it is an error. */
  readonly reply?: Fields;
}

/** A request to a service, with the latest value before and after it. */
export interface ServiceAccess {
  readonly moment: Delivery;
  /** A name for the key, such as `key "c" of seq-kv`. */
  readonly place: string;
  readonly request: Fields;
  readonly reply: Fields;
  /** The moment in which the node received the reply. */
  readonly answer?: Moment;
  /** The write that stored `before`. */
  readonly previous?: ServiceAccess;
  readonly before: unknown;
  readonly after: unknown;
}

/** Checks whether a number occurs in some data, even inside a string. */
export const has = (data: unknown, value: unknown): boolean =>
  stringifyJson(data ?? null).split(/\D+/).includes(`${value}`);

export class Ledger {
  readonly calls: ClientCall[] = [];
  /** The messages between nodes. */
  readonly transfers: Delivery[] = [];
  readonly reads: ServiceAccess[] = [];
  readonly writes: ServiceAccess[] = [];
  /** The writes to services that were rejected. */
  readonly failures: ServiceAccess[] = [];
  readonly #latest = new Map<string, ServiceAccess>();

  constructor(readonly index: MessageIndex) {
    const isDelivery = (moment: Moment): moment is Delivery =>
      moment.message !== undefined;
    for (const moment of index.moments.filter(isDelivery)) {
      const { src, dest, forwarder = src } = moment.message;
      if (SERVICES.includes(dest)) this.#addAccess(moment);
      else if (isClient(forwarder)) this.#addCall(moment);
      else if (!isClient(dest) && !SERVICES.includes(src)) {
        this.transfers.push(moment);
      }
    }
  }

  #addCall(arrival: Delivery): void {
    if (arrival.loss) return;
    const { index } = this;
    const answer = index.exchangeOf(arrival).at(1)?.message;
    // A description quotes both bodies, and attributes the reply to this node.
    const isDescribable = answer?.src === arrival.node &&
      index.isReadable(arrival.message) && index.isReadable(answer);
    const reply = isDescribable ? answer : undefined;
    this.calls.push({
      arrival,
      request: index.bodyOf(arrival.message),
      end: reply && index.originOf(reply),
      reply: reply && reply.type !== "error" ? index.bodyOf(reply) : undefined,
    });
  }

  #addAccess(moment: Delivery): void {
    const [sent] = moment.sent;
    if (sent === undefined) return;
    const request = this.index.bodyOf(moment.message);
    const reply = this.index.bodyOf(sent);
    const [answer] = this.index.arrivalsOf(sent.id);
    const place = `key ${stringifyJson(request.key ?? null)} of ${moment.node}`;
    const previous = this.#latest.get(place);
    const before = previous?.after;
    const access = {
      moment,
      place,
      request,
      reply,
      answer,
      previous,
      before,
      after: before,
    };
    if (request.type === "read") this.reads.push(access);
    else if (reply.type === "error") this.failures.push(access);
    else if (!moment.message.staleness) {
      const after = request.type === "cas" ? request.to : request.value;
      const write = { ...access, after };
      this.#latest.set(place, write);
      this.writes.push(write);
    }
  }

  /** Whether the nodes exchanged messages only with clients. */
  get isLocal(): boolean {
    return this.index.record.messages.every(({ src, dest, forwarder = src }) =>
      isClient(forwarder) || isClient(dest)
    );
  }

  /** Checks whether any key holds a number at the end of the run. */
  isStored(value: unknown): boolean {
    return this.#latest.values().some(({ after }) => has(after, value));
  }

  /** Returns the read whose outdated result a node answered with a plain write. */
  basisOf(
    { moment, place, request, before }: ServiceAccess,
  ): ServiceAccess | undefined {
    if (request.type !== "write") return undefined;
    const origin = this.index.originOf(moment.message);
    return this.reads.find((read) =>
      read.place === place && read.answer === origin &&
      !sameJson(read.reply.value ?? null, before ?? null)
    );
  }

  /** Selects the accesses that a node began and completed while a call was open. */
  during(
    { arrival, end = arrival }: ClientCall,
    accesses: readonly ServiceAccess[],
  ): ServiceAccess[] {
    return accesses.filter(({ moment: { message }, answer }) =>
      message.src === arrival.node &&
      (this.index.originOf(message)?.index ?? 0) >= arrival.index &&
      answer !== undefined && answer.index <= end.index
    );
  }
}
