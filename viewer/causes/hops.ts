/**
 * What a latency is made of: the messages that brought a value to a node.
 *
 * @module
 */
import { type Cause } from "../../checkers/findings/finding.ts";
import { say } from "../../checkers/findings/sentence.ts";
import {
  spreadOfValues,
  type SpreadValue,
} from "../workloads/values/values.ts";
import { ARRIVED, type RunDocument } from "../run/document.ts";

/** @returns undefined if the messages don't show the whole way */
export function tellHops(
  run: RunDocument,
  value: SpreadValue,
  node: string,
): Cause | undefined {
  const { messages, operations } = run;
  if (messages?.sampling !== 1) return undefined;
  const { names, from, to, sent, ended, fate } = messages;
  const { values, words = [] } = spreadOfValues(run);
  const row = values.indexOf(value);
  /** The message by which each heard of it first. */
  const firsts = new Map<string, number>();
  for (const [i, said] of words.entries()) {
    if (fate[i] !== ARRIVED || !said?.includes(row)) continue;
    const first = firsts.getOrInsert(names[to[i]], i);
    if (ended[i] < ended[first]) firsts.set(names[to[i]], i);
  }
  const way = [node];
  const hops: number[] = [];
  while (way[0] !== operations[value.operation].node) {
    const hop = firsts.get(way[0]);
    if (hop === undefined || hops.includes(hop)) return undefined;
    hops.push(hop);
    way.unshift(names[from[hop]]);
  }
  if (hops.length === 0) return undefined;
  const travelled = hops.reduce((sum, i) => sum + ended[i] - sent[i], 0);
  const waited = Math.max(0, ended[hops[0]] - value.start - travelled);
  const count = hops.length === 1 ? "1 hop" : `${hops.length} hops`;
  const times = `${Math.round(travelled)} ms under way, ` +
    `${Math.round(waited)} ms waiting in nodes`;
  return {
    type: "hops",
    text: say`It made ${count}, ${way.join(" → ")}: ${times}.`,
  };
}
