/**
 * Infers when each node first received each value of the `broadcast` or `g-set`
 * workload, by searching the messages.
 *
 * A node program can encode values in any way, so a number in a message is not
 * necessarily a value. Two rules filter out false matches. First, a node cannot
 * send a value that it has not received. Second, numbers are grouped by their
 * path, which is their location in the JSON body, and misleading paths are
 * ignored. A path is considered misleading if numbers that a node receives at
 * that path tend to appear in the node's reads only after the node has also
 * received them at a different path. A delay before a value appears in reads is
 * not enough evidence by itself, because a node may receive a value some time
 * before it returns the value in reads.
 *
 * The result is an estimate for pictures. Causes need proof, so they use the
 * stricter rule of `causes/values/carriers.ts`.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { countLeading } from "@glomers/common";
import { ARRIVED, type Messages, type RunDocument } from "../run/document.ts";
import { micros } from "../run/pack.ts";
import { PathIndex } from "./json_paths.ts";

/**
 * The maximum total length of the message bodies, in characters. If the bodies
 * are longer, the messages are not searched.
 */
const MAX_TEXT = 20_000_000;

/** The maximum number of passes that look for misleading paths. */
const MAX_PASSES = 4;

/** The facts about values that are known from the client operations alone. */
export interface ValueObservations {
  /** The row of each value, which is its index in the arrays below. */
  readonly rows: ReadonlyMap<number, number>;
  /** The time at which a client first sent each value. */
  readonly begun: Float64Array;
  /**
   * The start and end time of the first read that returned each value, by node
   * and row.
   */
  readonly seenFrom: ReadonlyMap<string, Float64Array>;
  readonly seenAt: ReadonlyMap<string, Float64Array>;
  /** The start times of each node's reads, in ascending order. */
  readonly reads: ReadonlyMap<string, readonly number[]>;
}

/**
 * The time at which each value first arrived, by node and row, or `Infinity` if
 * it never did.
 */
export type Arrivals = ReadonlyMap<string, Float64Array>;

/**
 * The rows of the values in each message, or undefined if the message has none.
 */
export type MessageValues = readonly (Int32Array | undefined)[];

/**
 * Searches the messages for values.
 *
 * @returns undefined if there are no messages or their bodies are too long
 */
export function arrivalsOf(
  { messages }: Pick<RunDocument, "messages">,
  shown: ValueObservations,
): {
  readonly arrivals: Arrivals;
  readonly words: MessageValues;
} | undefined {
  if (messages === undefined) return undefined;
  let length = 0;
  messages.bodies.forEach((body, i) => {
    if (isSearched(messages, i)) length += body.length;
  });
  if (length > MAX_TEXT) return undefined;
  const candidates = findCandidates(messages, shown.rows);
  const misleading = new Set<number>();
  for (let pass = 1;; pass++) {
    const { arrivals, words, confirmed, denied } = walk(
      messages,
      shown,
      candidates,
      misleading,
    );
    let hasMore = false;
    for (const [place, count] of denied) {
      if (count <= (confirmed.get(place) ?? 0)) continue;
      misleading.add(place);
      hasMore = true;
    }
    if (!hasMore || pass === MAX_PASSES) {
      return { arrivals, words };
    }
  }
}

/**
 * Returns whether a message should be searched. Replies to clients are skipped,
 * because the operations already record the values in those replies.
 */
const isSearched = ({ names, to }: Messages, i: number) =>
  !isClient(names[to[i]]);

/**
 * Returns the candidate values of each message as a flat list of (row, path ID)
 * pairs.
 */
function findCandidates(
  messages: Messages,
  rows: ReadonlyMap<number, number>,
): Int32Array[] {
  const { types, type, bodies } = messages;
  const places = new PathIndex();
  const none = new Int32Array();
  // Parse identical bodies only once.
  const known = new Map<string, Int32Array>();
  return bodies.map((body, i) => {
    if (!isSearched(messages, i)) return none;
    return known.getOrInsertComputed(body, () => {
      const found: number[] = [];
      places.scan(types[type[i]], body, (json, place) => {
        const row = rows.get(Number(json));
        if (row !== undefined) found.push(row, place);
      });
      return Int32Array.from(found);
    });
  });
}

/** A value in a message, given by its row and the ID of its path. */
type Carried = readonly [row: number, place: number];

/**
 * Replays the messages in chronological order. Records when each value arrives
 * at each node, and counts the evidence that each path does or does not contain
 * values.
 */
function walk(
  messages: Messages,
  shown: ValueObservations,
  candidates: readonly Int32Array[],
  misleading: ReadonlySet<number>,
) {
  const { count, names, from, to, sent, ended } = messages;
  const { begun, seenFrom, seenAt, reads } = shown;
  const arrivals = new Map(names.map((name) => [
    name,
    new Float64Array(begun.length).fill(Infinity),
  ]));
  const confirmed = new Map<number, number>();
  const denied = new Map<number, number>();
  // If the run recorded only a sample of its messages, the message that brought
  // a value to the sender may be missing. In that case, assume that the sender
  // has the value.
  const isWhole = messages.sampling === 1;

  const carriedBy = (i: number): Carried[] => {
    const sender = names[from[i]];
    const isFromClient = isClient(sender);
    const nodeArrivals = arrivals.get(sender);
    const seen = seenAt.get(sender);
    const carried: Carried[] = [];
    const time = micros(sent[i]);
    for (let j = 0; j < candidates[i].length; j += 2) {
      const [row, place] = [candidates[i][j], candidates[i][j + 1]];
      if (misleading.has(place) || micros(begun[row]) > time) continue;
      const hasIt = isFromClient || !isWhole ||
        micros(nodeArrivals?.[row] ?? Infinity) <= time ||
        micros(seen?.[row] ?? Infinity) <= time;
      if (hasIt) carried.push([row, place]);
    }
    return carried;
  };

  /**
   * For each node and row, the path at which the value first arrived, if the
   * node's next read did not return the value.
   */
  const unconfirmedByNode = new Map<string, Map<number, number>>();
  const add = (counts: Map<number, number>, place: number) =>
    counts.set(place, (counts.get(place) ?? 0) + 1);

  const arrive = (i: number, carried: readonly Carried[]) => {
    const receiver = names[to[i]];
    const nodeArrivals = arrivals.get(receiver);
    const [seen, times] = [seenFrom.get(receiver), reads.get(receiver)];
    if (nodeArrivals === undefined) return;
    const unconfirmed = unconfirmedByNode.getOrInsertComputed(
      receiver,
      () => new Map(),
    );
    for (const [row, place] of carried) {
      if (nodeArrivals[row] <= ended[i]) {
        const first = unconfirmed.get(row);
        if (first === undefined || first === place) continue;
        unconfirmed.delete(row);
        if (ended[i] <= (seen?.[row] ?? Infinity)) add(denied, first);
        continue;
      }
      nodeArrivals[row] = ended[i];
      const next = times && firstFrom(times, ended[i]);
      const shownFrom = seen?.[row] ?? Infinity;
      if (next === undefined || shownFrom < ended[i]) continue;
      if (next < shownFrom) unconfirmed.set(row, place);
      else add(confirmed, place);
    }
  };

  const inOrder = Array.from({ length: count }, (_, i) => i)
    .filter((i) => messages.fate[i] === ARRIVED)
    .sort((a, b) => micros(ended[a]) - micros(ended[b]) || a - b);
  const inFlight = new Map<number, Carried[]>();
  const words = new Array<Int32Array | undefined>(count);
  let next = 0;
  for (let i = 0; i < count; i++) {
    // First process the messages that arrived up to and including this instant,
    // because this message may forward their values.
    const now = micros(sent[i]);
    while (next < inOrder.length && micros(ended[inOrder[next]]) <= now) {
      // Exclude zero-latency messages that were sent later in the same instant.
      const at = inOrder[next];
      if (at >= i) break;
      arrive(at, inFlight.get(at) ?? []);
      inFlight.delete(at);
      next++;
    }
    const hasArrived = messages.fate[i] === ARRIVED;
    if (candidates[i].length > 0) {
      const carried = carriedBy(i);
      words[i] = Int32Array.from(carried, ([row]) => row);
      if (hasArrived && carried.length > 0) inFlight.set(i, carried);
    }
  }
  for (; next < inOrder.length; next++) {
    arrive(inOrder[next], inFlight.get(inOrder[next]) ?? []);
  }
  for (const [name, unconfirmed] of unconfirmedByNode) {
    const seen = seenFrom.get(name);
    for (const [row, place] of unconfirmed) {
      add((seen?.[row] ?? Infinity) < Infinity ? confirmed : denied, place);
    }
  }
  return { arrivals, words, confirmed, denied };
}

/** Returns the first of the sorted times that is at or after `time`. */
function firstFrom(times: readonly number[], time: number): number | undefined {
  return times[countLeading(times.length, (i) => times[i] < time)];
}
