/** Counts the messages that were lost because of a fault. @module */
import { CUT_OFF, type RunDocument, UNDELIVERED } from "@glomers/analysis";
import { lowerBound } from "../operations/spans.ts";

/**
 * Returns the number of messages that a partition blocked or that were sent to
 * a killed node.
 */
export function lostMessages(
  { messages, faults, duration }: RunDocument,
  fault: number,
): number {
  if (messages === undefined) return 0;
  const { kind, start, end = duration, nodes, unheard } = faults[fault];
  const { names, from, to, sent, fate } = messages;
  const isHit = names.map((name) => nodes.includes(name));
  let count = 0;
  const last = lowerBound(sent, end, true);
  for (let i = lowerBound(sent, start); i < last; i++) {
    const isLost = kind === "partition"
      ? fate[i] === CUT_OFF &&
        (unheard === undefined ||
          unheard[names[to[i]]]?.includes(names[from[i]]) === true)
      : fate[i] === UNDELIVERED && isHit[to[i]];
    if (isLost) count++;
  }
  return count;
}
