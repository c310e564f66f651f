/**
 * Spreads relevance from some moments to those that they depend on or lead to.
 * Each link keeps a share of the relevance, which is larger if the link is more
 * certain. The result only ranks moments, and is never stated as a cause.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { type DataFlow } from "./data_flow.ts";
import { type MessageIndex } from "./message_index.ts";
import { type Moment } from "./moments.ts";

/** A moment with its relevance, or with the share that a link keeps. */
export type Weighted = readonly [moment: Moment, weight: number];

/** The shares that the kinds of link keep. */
const TRIGGER = 0.9;
const SOURCE = 0.8;
const SHARED_DATA = 0.6;
const SHARED_RARE_DATA = 0.95;
const LAST_ASSIGNMENT = 0.55;
const SENT_TOGETHER = 0.7;
const CONSEQUENCE = 0.75;
/** The number of moments that one search visits. */
const MAX_VISITS = 400;

export const weighted = (
  moments: readonly (Moment | undefined)[],
  weight: number,
): Weighted[] =>
  moments.flatMap((moment) => moment ? [[moment, weight] as const] : []);

/** Finds the strongest chain of links to each moment, by Dijkstra's algorithm. */
function spread(
  starts: readonly Weighted[],
  linksOf: (moment: Moment) => Weighted[],
): Map<Moment, number> {
  const visited = new Map<Moment, number>();
  const open = new Map(starts.toSorted((a, b) => a[1] - b[1]));
  while (open.size > 0 && visited.size < MAX_VISITS) {
    const [moment, weight] = open.entries().reduce((a, b) =>
      b[1] > a[1] ? b : a
    );
    open.delete(moment);
    visited.set(moment, weight);
    for (const [next, share] of linksOf(moment)) {
      if (visited.has(next)) continue;
      open.set(next, Math.max(open.get(next) ?? 0, weight * share));
    }
  }
  return visited;
}

/** Follows messages to their senders, and values to the variables that held them. */
export function spreadBackward(
  starts: readonly Weighted[],
  index: MessageIndex,
  flow: DataFlow,
): Map<Moment, number> {
  return spread(starts, (moment) => {
    const triggers = [
      ...weighted(index.triggersOf(moment), TRIGGER),
      ...weighted(flow.sourcesOf(moment), SOURCE),
    ];
    if (isClient(moment.node) || moment.loss !== undefined) return triggers;
    const sent = moment.sent.flatMap(({ id }) => index.endsOf(id));
    const terms = new Set(
      [moment, ...sent].flatMap((part) => [...flow.termsOf(part)]),
    );
    return [
      ...triggers,
      ...weighted(sent, SENT_TOGETHER),
      ...weighted(flow.assignmentsBefore(moment), LAST_ASSIGNMENT),
      ...[...new Set(flow.writersBefore(moment, terms))].map((
        writer,
      ): Weighted => [
        writer,
        SHARED_DATA +
        (SHARED_RARE_DATA - SHARED_DATA) * flow.similarity(writer, terms),
      ]),
    ];
  });
}

/** Follows the messages that moments led to. */
export function spreadForward(
  starts: readonly Weighted[],
  index: MessageIndex,
): Map<Moment, number> {
  const consequences = new Map<Moment, Moment[]>();
  for (const moment of index.moments) {
    for (const trigger of index.triggersOf(moment)) {
      consequences.getOrInsert(trigger, []).push(moment);
    }
  }
  return spread(
    starts,
    (moment) => weighted(consequences.get(moment) ?? [], CONSEQUENCE),
  );
}
