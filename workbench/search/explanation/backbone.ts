/**
 * The part of a path that no score can remove.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { isSetup, type MessageIndex } from "./message_index.ts";
import { type Moment } from "./moments.ts";
import { type Symptom } from "./symptom.ts";

export interface Backbone {
  /**
   * The cited operations, the events that broke an invariant, and the delivery or
   * timer that preceded each of those replies and events.
   */
  readonly moments: readonly Moment[];
  /** The moment with which the path ends, unless the failure is an absence. */
  readonly last?: Moment;
  /** The node that sent the last cited reply, or that failed by itself. */
  readonly offender?: string;
}

const isDelivery = (moment: Moment): boolean =>
  moment.message !== undefined && moment.loss === undefined && !isSetup(moment);

export function backboneOf(
  { exchanges, triggers, end }: Symptom,
  index: MessageIndex,
): Backbone {
  // A finding need not say which of its replies is the wrong one.
  const replying = exchanges.flatMap(({ node, message }) =>
    (message && isClient(node) ? index.originOf(message) : undefined) ?? []
  );
  const moments = [
    ...exchanges,
    ...triggers,
    ...[...replying, ...triggers].flatMap((moment) =>
      stimulusOf(moment, index) ?? []
    ),
  ];
  const last = moments.toSorted((a, b) => a.index - b.index).at(-1);
  return {
    moments,
    last: end < Infinity ? last : undefined,
    offender: last && isClient(last.node) ? last.message?.src : last?.node,
  };
}

/**
 * Returns the delivery or timer that a node was handling in a moment. If it was
 * handling neither, as after a sync, returns the last delivery before that.
 */
function stimulusOf(
  moment: Moment,
  { moments }: MessageIndex,
): Moment | undefined {
  if (moment.message !== undefined || moment.trigger === "timer") return moment;
  return moments.slice(0, moment.index).findLast((earlier) =>
    earlier.node === moment.node && isDelivery(earlier)
  );
}

/**
 * Counts the deliveries to a node that a path omits. Each count belongs to the
 * next shown moment at that node, or to the next shown reply that it sent.
 */
export function omissionsAt(
  node: string | undefined,
  shown: ReadonlySet<Moment>,
  { moments }: MessageIndex,
): Map<Moment, number> {
  const omissions = new Map<Moment, number>();
  let count = 0;
  for (const moment of moments) {
    const isReply = isClient(moment.node) && moment.message?.src === node;
    if (!shown.has(moment)) {
      count += Number(moment.node === node && isDelivery(moment));
    } else if (count > 0 && (moment.node === node || isReply)) {
      omissions.set(moment, count);
      count = 0;
    }
  }
  return omissions;
}
