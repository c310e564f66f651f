/**
 * Recognizes systematic mistakes in how a node program handles offsets, such as
 * off-by-one errors. A mistake is reported only if it appears in every
 * operation that could reveal it.
 *
 * @module
 */
import { Status } from "../findings/anomalies.ts";
import { type Op } from "../history.ts";
import { assigns, type Call, type Logs, seeksToBeginning } from "./logs.ts";

/**
 * The minimum number of operations that must show a mistake for it to be
 * considered systematic.
 */
const MIN_SAMPLES = 3;

/** The ways in which polls can misinterpret the requested offset. */
export type PollMistake = "ignores-offset" | "starts-early" | "starts-late";

/** A mistake, and the polls that show it. */
export interface PollPattern {
  readonly mistake: PollMistake;
  /** The history indices of the polls' completion events. */
  readonly polls: ReadonlySet<number>;
}

/**
 * A poll of a key that the same client has polled before. A message's rank is
 * its position in the log.
 */
interface Continuation {
  readonly call: Call;
  /** The highest rank among the messages that the client had already polled. */
  readonly previous: number;
  /** The rank of the first message that the poll returned. */
  readonly first: number;
}

/**
 * Returns the mistake that every poll makes when it continues from an earlier
 * poll, if there is such a mistake.
 */
export function findPollPattern(logs: Logs): PollPattern | undefined {
  // Ranks show where a poll started only if each message has a single offset.
  if (logs.moved.size > 0) return undefined;
  const all = [...continuations(logs)];
  const polls = new Set(all.map(({ call }) => call.op.index));
  // If the client has polled only the first message, starting one message early
  // is indistinguishable from ignoring the offset.
  const decisive = all.filter(({ previous }) => previous > 0);
  if (decisive.length < MIN_SAMPLES) return undefined;
  if (all.every(({ first }) => first === 0)) {
    return { mistake: "ignores-offset", polls };
  }
  if (all.every(({ previous, first }) => first === previous)) {
    return { mistake: "starts-early", polls };
  }
  if (all.every(({ previous, first }) => first === previous + 2)) {
    return { mistake: "starts-late", polls };
  }
  return undefined;
}

function* continuations(logs: Logs): Iterable<Continuation> {
  const positions = new Map<Op["process"], Map<number, number>>();
  for (const event of logs.events.view()) {
    if (event >= 0) continue;
    const call = logs.calls[~event];
    const { op, status } = call;
    if (status === Status.fail) continue;
    const ranks = positions.getOrInsertComputed(op.process, () => new Map());
    if (assigns(op.f)) {
      const isKept = status === Status.ok && op.f === "assign" &&
        !seeksToBeginning(op);
      const kept = isKept && Array.isArray(op.value)
        ? op.value.map(String)
        : [];
      for (const key of ranks.keys()) {
        if (!kept.includes(logs.keys[key])) ranks.delete(key);
      }
      continue;
    }
    if (status !== Status.ok) continue;
    for (const { key, entries } of logs.polledBy(call)) {
      if (entries.length === 0) continue;
      const polled = entries.map((entry) => logs.rankAt(entry));
      const previous: number | undefined = ranks.get(key);
      if (previous !== undefined) yield { call, previous, first: polled[0] };
      ranks.set(key, polled.reduce((a, b) => Math.max(a, b), previous ?? 0));
    }
  }
}

/**
 * Returns the difference between the offset that polls report for a message and
 * the offset that its send returned, if that difference is nonzero and the same
 * for all acknowledged messages.
 */
export function findOffsetShift(logs: Logs): number | undefined {
  const shifts = new Set<number>();
  let samples = 0;
  for (const call of logs.calls) {
    for (const { entries } of logs.polledBy(call)) {
      for (const entry of entries) {
        const acknowledged = logs.acknowledgedOffset(logs.messageAt.at(entry));
        if (acknowledged === undefined) continue;
        shifts.add(Number(logs.offsetAt[entry]) - Number(acknowledged));
        if (shifts.size > 1) return undefined;
        samples++;
      }
    }
  }
  const [shift] = shifts;
  return samples >= MIN_SAMPLES && shift !== 0 ? shift : undefined;
}
