/**
 * Answers questions about the messages of a recorded run.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { parseJson, stringifyJson, truncate } from "@glomers/checkers/util";
import { isObject } from "@glomers/maelstrom/basics";
import { type Loss, type StateStep } from "@glomers/cluster";
import { type RecordedMessage, type RunEvents } from "../run_events.ts";
import { changesOf } from "./state_changes.ts";

/** Something that happened at one node, with everything that it led to there. */
export interface Moment {
  /** The position among all moments. */
  readonly index: number;
  /** The virtual time, in ms. */
  readonly time: number;
  /** The node, service or client. */
  readonly node: string;
  /** The message that arrived or was lost. A timer has none. */
  readonly message?: RecordedMessage;
  readonly loss?: Loss;
  /** The messages that the node sent before anything else happened to it. */
  readonly sent: RecordedMessage[];
  readonly logs: string[];
  readonly steps: StateStep[];
}

/** The fields that only connect a reply to its request. */
const ENVELOPE = ["type", "msg_id", "in_reply_to"];

export class MessageIndex {
  readonly moments: Moment[] = [];
  readonly #sentAt = new Map<number, number>();
  /** The moment in which each message was sent. */
  readonly #origins = new Map<number, Moment>();
  /** The moments in which each message arrived or was lost. */
  readonly #ends = new Map<number, Moment[]>();
  readonly #bodies = new Map<number, Readonly<Record<string, unknown>>>();

  constructor(readonly record: RunEvents) {
    const latest = new Map<string, Moment>();
    const begin = (
      time: number,
      node: string,
      more?: Partial<Moment>,
    ): Moment => {
      const index = this.moments.length;
      const moment = {
        index,
        time,
        node,
        sent: [],
        logs: [],
        steps: [],
        ...more,
      };
      this.moments.push(moment);
      if (more?.loss === undefined) latest.set(node, moment);
      return moment;
    };
    const current = (time: number, node: string): Moment => {
      const moment = latest.get(node);
      return moment?.time === time ? moment : begin(time, node);
    };
    for (const event of record.events) {
      const { time } = event;
      if (event.kind === "log") current(time, event.node).logs.push(event.text);
      else if (event.kind === "state") {
        const { node, message } = event.step;
        const moment = message === undefined
          ? undefined
          : this.arrivalsOf(message).at(-1);
        if (moment !== undefined) moment.steps.push(event.step);
        else {
          // A timer in the instant of a message is not part of its handler.
          const last = current(time, node);
          (last.message ? begin(time, node) : last).steps.push(event.step);
        }
      } else {
        const message = record.messages[event.message];
        if (event.kind === "send") {
          const origin = current(time, message.src);
          origin.sent.push(message);
          this.#origins.set(message.id, origin);
          this.#sentAt.set(message.id, time);
        } else {
          const loss = event.kind === "drop" ? event.why : undefined;
          this.#ends.getOrInsert(message.id, [])
            .push(begin(time, message.dest, { message, loss }));
        }
      }
    }
  }

  sentAt({ id }: RecordedMessage): number {
    return this.#sentAt.get(id) ?? 0;
  }

  originOf({ id }: RecordedMessage): Moment | undefined {
    return this.#origins.get(id);
  }

  /** Returns the moments in which a message arrived or was lost. */
  endsOf(id: number): readonly Moment[] {
    return this.#ends.get(id) ?? [];
  }

  arrivalsOf(id: number): Moment[] {
    return this.endsOf(id).filter(({ loss }) => loss === undefined);
  }

  /** Returns a message's body, which is empty if it was too long to record. */
  bodyOf({ id, text }: RecordedMessage): Readonly<Record<string, unknown>> {
    return this.#bodies.getOrInsertComputed(id, () => {
      try {
        const body = parseJson(text);
        return isObject(body) ? body : {};
      } catch (error) {
        if (error instanceof SyntaxError) return {};
        throw error;
      }
    });
  }

  /** Returns the arrival of the request that a message replies to. */
  requestOf(reply: RecordedMessage): Moment | undefined {
    const id = this.bodyOf(reply).in_reply_to;
    if (id === undefined) return undefined;
    const sentAt = this.sentAt(reply);
    return this.moments.findLast(({ time, message, loss }) =>
      time <= sentAt && loss === undefined && message?.src === reply.dest &&
      message.dest === reply.src && this.bodyOf(message).msg_id === id
    );
  }

  /**
   * Groups the moments that fit on one line. They are the copies of a message
   * that several nodes received at the same time, and with the same effect.
   */
  lines(moments: readonly Moment[]): Moment[][] {
    const groups = Map.groupBy(moments, (moment) => {
      const { message, time, loss, logs, steps, index } = moment;
      if (message === undefined || isClient(message.dest)) return index;
      return stringifyJson([
        this.originOf(message)?.index ?? null,
        message.type,
        this.fieldsOf(message, Infinity),
        this.endsOf(message.id).indexOf(moment),
        time,
        loss ?? null,
        logs,
        steps.map(changesOf),
      ]);
    });
    return [...groups.values()];
  }

  /** Formats the fields of a message, as in `{term: 1, ok: true}`. */
  fieldsOf(message: RecordedMessage, maxLength: number): string {
    const body = this.bodyOf(message);
    if (!("type" in body)) return truncate(message.text, maxLength);
    const fields = Object.entries(body).filter(([name]) =>
      !ENVELOPE.includes(name)
    )
      .map(([name, value]) => `${name}: ${formatValue(value)}`);
    // Shorten the longest field first, so that one list cannot hide the others.
    const total = fields.join(", ").length;
    const longest = Math.max(0, ...fields.map(({ length }) => length));
    const room = Math.max(maxLength / 3, longest - (total - maxLength));
    const text = fields.map((field) => truncate(field, Math.floor(room))).join(
      ", ",
    );
    return fields.length === 0 ? "" : `{${truncate(text, maxLength)}}`;
  }
}

/** Formats JSON without quotes around field names, and with short fractions. */
function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatValue).join(", ")}]`;
  if (isObject(value)) {
    const fields = Object.entries(value).map(([name, item]) =>
      // Only a name can lose its quotes without looking like a number.
      `${/^[a-z_]\w*$/i.test(name) ? name : stringifyJson(name)}: ${
        formatValue(item)
      }`
    );
    return `{${fields.join(", ")}}`;
  }
  const isLongFraction = typeof value === "number" && Math.abs(value) > 10 &&
    !Number.isInteger(value);
  return isLongFraction ? value.toFixed(1) : stringifyJson(value);
}

/** Names a message by its type and its ID in the journal: `append #112`. */
export const nameOf = ({ type, id }: RecordedMessage): string =>
  `${type} #${id}`;

/** Names the sender or the recipient of a message. */
export const partyOf = (id: string): string => isClient(id) ? "client" : id;
