/**
 * The raw events of a run, indexed for the verifier.
 *
 * @module
 */
import { type History, type Op } from "@glomers/checkers/history";
import { type JournalEvent } from "@glomers/cluster";

/** A message with everything that the journal records about it. */
export interface Message {
  readonly id: number;
  readonly src: string;
  readonly dest: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** The times in ms at which it was sent. There is normally exactly one. */
  readonly sent: number[];
  /** The times in ms at which it or a duplicate was delivered. */
  readonly delivered: number[];
  readonly dropped: { readonly time: number; readonly reason: string }[];
}

/** The history and journal that findings are verified against. */
export interface Recorded {
  readonly history: History;
  /** The completion of each invocation and vice versa, by index. */
  readonly counterparts: ReadonlyMap<number, Op>;
  /** The messages by ID, unless there is no journal. */
  readonly messages?: ReadonlyMap<number, Message>;
}

const NS_PER_MS = 1e6;

/**
 * The largest difference in ms between equal times. Journals store whole ns.
 */
export const TIME_TOLERANCE = 1 / NS_PER_MS;

export function indexEvents(
  history: History,
  journal?: readonly JournalEvent[],
): Recorded {
  return {
    history,
    counterparts: pairEvents(history),
    messages: journal && groupByMessage(journal),
  };
}

/** Returns the time of an event in ms. */
export function timeOf({ time }: Op): number {
  return time / NS_PER_MS;
}

export function isFault({ process }: Op): boolean {
  return typeof process !== "number";
}

/**
 * Returns the invocation and completion of an event's operation, if recorded.
 */
export function bothEnds(recorded: Recorded, index: number): Op[] {
  return [recorded.history[index], recorded.counterparts.get(index)]
    .filter((event) => event !== undefined);
}

function pairEvents(history: History): Map<number, Op> {
  const counterparts = new Map<number, Op>();
  const pending = new Map<Op["process"], Op>();
  for (const event of history) {
    if (isFault(event)) continue;
    if (event.type === "invoke") {
      pending.set(event.process, event);
      continue;
    }
    const invocation = pending.get(event.process);
    if (invocation === undefined) continue;
    pending.delete(event.process);
    counterparts.set(invocation.index, event);
    counterparts.set(event.index, invocation);
  }
  return counterparts;
}

function groupByMessage(
  journal: readonly JournalEvent[],
): Map<number, Message> {
  const messages = new Map<number, Message>();
  for (const event of journal) {
    const { packet, time } = event;
    const message = messages.get(packet.id) ?? {
      id: packet.id,
      src: packet.src,
      dest: packet.dest,
      // Most bodies are never needed, and a packet parses its body on demand.
      get body() {
        return packet.body;
      },
      sent: [],
      delivered: [],
      dropped: [],
    };
    messages.set(packet.id, message);
    if (event.type === "drop") {
      message.dropped.push({ time, reason: event.why });
    } else if (event.type === "send") {
      message.sent.push(time);
    } else {
      message.delivered.push(time);
    }
  }
  return messages;
}
