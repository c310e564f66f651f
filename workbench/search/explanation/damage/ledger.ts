/**
 * Lists the clients' calls and the accesses to stored values in a recorded run.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { stringifyJson } from "@glomers/common";
import { stateAt } from "@glomers/cluster";
import { FIRST_PROBE_VALUE } from "@glomers/cluster/workloads";
import { type RecordedMessage } from "../../run_events.ts";
import { type MessageIndex } from "../message_index.ts";
import { type Moment } from "../moments.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The services whose keys have exactly one latest value. */
const SERVICES = ["lin-kv", "seq-kv"];

/** The arrival or the loss of a message. */
export type Delivery = Moment & { readonly message: RecordedMessage };

/** A client's request. */
export interface Call {
  readonly arrival: Delivery;
  readonly request: Fields;
  /** The moment in which the node replied. */
  readonly end?: Moment;
  /** The body of the reply, unless it is an error. */
  readonly reply?: Fields;
}

/** A change of a service's key or of a node's variable. */
export interface Write {
  readonly moment: Moment;
  /** A name for the key or the variable, such as `key "c" of seq-kv`. */
  readonly place: string;
  readonly variable?: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** A request to a service, with the latest value before and after it. */
export interface Access extends Write {
  readonly moment: Delivery;
  readonly request: Fields;
  /** The body of the reply, which is empty if the request was lost. */
  readonly reply: Fields;
}

/** Returns the numbers in a value, at any depth. */
export function numbersOf(data: unknown): number[] {
  if (typeof data === "number") return [data];
  return typeof data === "object" && data !== null
    ? Object.values(data).flatMap(numbersOf)
    : [];
}

/** Counts the occurrences of a value, including those inside strings. */
export const countIn = (data: unknown, value: unknown): number =>
  stringifyJson(data ?? null).split(/[^\w.]+/)
    .filter((word) => word === stringifyJson(value)).length;

export const has = (data: unknown, value: unknown): boolean =>
  countIn(data, value) > 0;

/** Checks whether a value could also be a key, an offset or a timestamp. */
export const isAmbiguous = (value: unknown): boolean =>
  Number(value) < FIRST_PROBE_VALUE;

export class Ledger {
  readonly calls: Call[] = [];
  /** The messages between nodes. */
  readonly transfers: Delivery[] = [];
  readonly reads: Access[] = [];
  readonly writes: Access[] = [];
  /** The writes to services that were rejected or lost. */
  readonly failures: Access[] = [];
  /** The changes of variables. */
  readonly assignments: Write[] = [];
  readonly #latest = new Map<string, unknown>();

  /** @param key the workload's key that all accesses and transfers must mention */
  constructor(
    readonly index: MessageIndex,
    private readonly nodes: readonly string[],
    readonly key?: string,
  ) {
    const isRelevant = (...data: unknown[]) =>
      key === undefined || stringifyJson(data).split(/\D+/).includes(key);
    const isDelivery = (moment: Moment): moment is Delivery =>
      moment.message !== undefined;
    for (const moment of index.moments) {
      for (const { path, before, after } of index.changesIn(moment)) {
        const [variable, ...keys] = path.map(String);
        const place = `${moment.node}'s ${variable}` +
          keys.map((key) => `[${key}]`).join("");
        if (!isRelevant(keys, before ?? null, after ?? null)) continue;
        this.assignments.push({ moment, place, variable, before, after });
      }
      if (!isDelivery(moment)) continue;
      const { src, dest, forwarder = src } = moment.message;
      if (SERVICES.includes(dest)) {
        if (isRelevant(index.bodyOf(moment.message).key ?? null)) {
          this.#addAccess(moment);
        }
      } else if (isClient(forwarder)) this.#addCall(moment);
      else if (nodes.includes(forwarder) && nodes.includes(dest)) {
        if (isRelevant(index.payloadOf(moment))) this.transfers.push(moment);
      }
    }
  }

  /** Returns the part of the ledger in which a key's value can be recognized. */
  about(key: unknown, value: unknown): Ledger {
    if (!isAmbiguous(value)) return this;
    const part = new Ledger(this.index, this.nodes, `${key}`);
    // A service may hold all keys in one value.
    return part.writes.length === 0 && this.writes.length > 0 ? this : part;
  }

  #addCall(arrival: Delivery): void {
    if (arrival.loss) return;
    const { index } = this;
    const reply = index.exchangeOf(arrival).at(1)?.message;
    this.calls.push({
      arrival,
      request: index.bodyOf(arrival.message),
      end: reply && index.originOf(reply),
      reply: reply && reply.type !== "error" ? index.bodyOf(reply) : undefined,
    });
  }

  #addAccess(moment: Delivery): void {
    const request = this.index.bodyOf(moment.message);
    const reply = moment.sent[0] ? this.index.bodyOf(moment.sent[0]) : {};
    const place = `key ${stringifyJson(request.key ?? null)} of ${moment.node}`;
    const before = this.#latest.get(place);
    const access = { moment, place, request, reply, before, after: before };
    if (request.type === "read") {
      if (!moment.loss) this.reads.push(access);
    } else if (moment.loss || reply.type === "error") {
      this.failures.push(access);
    } else if (!moment.message.staleness) {
      const after = request.type === "cas" ? request.to : request.value;
      this.#latest.set(place, after);
      this.writes.push({ ...access, after });
    }
  }

  /** Returns whether a moment's message contains a value. */
  carries(moment: Moment, value: unknown): boolean {
    return has(this.index.payloadOf(moment), value);
  }

  /** Returns the position of the moment in which a message was sent. */
  sendingOf({ message }: Delivery): number {
    return this.index.originOf(message)?.index ?? 0;
  }

  /** Selects the requests that a node sent while a call was open there. */
  during({ arrival, end }: Call, accesses: readonly Access[]): Access[] {
    return accesses.filter(({ moment }) =>
      moment.message.src === arrival.node &&
      this.sendingOf(moment) >= arrival.index &&
      moment.index < (end?.index ?? Infinity)
    );
  }

  /** Returns the variables of a node when it replied to a call. */
  variablesAfter({ arrival, end = arrival }: Call): [string, unknown][] {
    const steps = this.index.moments.slice(0, end.index + 1)
      .flatMap(({ steps }) => steps).filter(({ event }) => event !== "print");
    return Object.entries(stateAt(steps, arrival.node, steps.length));
  }
}
