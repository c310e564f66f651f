/**
 * Splits the time that a value took to reach a node into transit and waiting.
 *
 * @module
 */
import { type Cause, say } from "@glomers/checkers/findings";
import { counted } from "@glomers/common";
import { type Operation, ROUNDING } from "../run/document.ts";
import { type JournalMessage } from "../causes/journal_view.ts";
import { deliveredFact } from "../causes/steps.ts";

/**
 * Returns the path of a value from its origin to a node, or undefined if the
 * messages do not show all of it.
 *
 * @param firstDeliveries the message that first brought the value to each node
 */
export function pathTo(
  node: string,
  origin: Operation,
  firstDeliveries: ReadonlyMap<string, JournalMessage>,
): JournalMessage[] | undefined {
  const path: JournalMessage[] = [];
  for (let current = node; current !== origin.node;) {
    const hop = firstDeliveries.get(current);
    if (hop === undefined || path.includes(hop)) return undefined;
    if (path.length > 0 && hop.ended > path[0].sent + ROUNDING) {
      return undefined;
    }
    path.unshift(hop);
    current = hop.from;
  }
  return path;
}

/** Describes a path of at least one hop. */
export function hopsCause(
  origin: Operation,
  path: readonly JournalMessage[],
): Cause {
  const inTransit = path.reduce((sum, hop) => sum + hop.ended - hop.sent, 0);
  const total = path[path.length - 1].ended - origin.start;
  const waiting = Math.max(0, total - inTransit);
  const nodes = [path[0].from, ...path.map(({ to }) => to)].join(" → ");
  return {
    type: "hops",
    text: say`It took ${counted(path.length, "hop")} (${nodes}), with ${
      Math.round(inTransit)
    } ms in transit and ${Math.round(waiting)} ms waiting at nodes.`,
    facts: path.map(deliveredFact),
  };
}
