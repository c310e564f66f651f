/**
 * When something happens in a run: where one steps to.
 *
 * @module
 */
import { type Messages, type RunDocument } from "../run/document.ts";
import { lowerBound } from "../diagram/operations/spans.ts";

/** What is nearer together than this is one moment, in ms. */
const NEAR = 1e-3;

/**
 * All moments at which something happens, in order. Histories and journals round
 * their times differently: what is together happens at the latest of its times.
 */
export function momentsOf({ messages, ...run }: RunDocument): Float64Array {
  const others = [...run.operations, ...run.faults].flatMap((
    { start, end = NaN },
  ) => [start, end]);
  const { sent, ended, duplicates } = messages ?? nothing;
  const all = new Float64Array(
    sent.length + ended.length + duplicates.length + others.length,
  );
  all.set(sent);
  all.set(ended, sent.length);
  all.set(duplicates.map(({ at }) => at), 2 * sent.length);
  all.set(others, 2 * sent.length + duplicates.length);
  // What has no end is NaN, which is sorted behind all others.
  all.sort();
  let [count, first] = [0, -Infinity];
  for (const at of all) {
    if (Number.isNaN(at)) break;
    if (at - first > NEAR) [count, first] = [count + 1, at];
    all[count - 1] = at;
  }
  return all.slice(0, count);
}

const none = new Float64Array();
const nothing: Pick<Messages, "sent" | "ended" | "duplicates"> = {
  sent: none,
  ended: none,
  duplicates: [],
};

/** The next or last moment from a time on. */
export function step(
  moments: Float64Array,
  time: number,
  direction: -1 | 1,
): number {
  return direction === 1
    ? moments[lowerBound(moments, time, true)] ?? time
    : moments[lowerBound(moments, time) - 1] ?? 0;
}
