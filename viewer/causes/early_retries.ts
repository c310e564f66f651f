/**
 * What impatience costs: requests that a node sent again before an answer could
 * have come.
 *
 * @module
 */
import { ARRIVED, type Messages } from "../run/document.ts";
import { isClient } from "../run/recording.ts";

/** Fewer than one in so many messages between servers are not worth a word. */
const WORTH = 20;

/**
 * A sentence about them; undefined if there are few.
 *
 * @param requests how many clients made
 */
export function tellEarlyRetries(
  messages: Messages,
  requests: number,
): string | undefined {
  const { count, names, from, to, bodies, sent, ended, fate } = messages;
  /** When the answer to a request can be there, by what it says. */
  const answers = new Map<string, number>();
  let [early, all, longest] = [0, 0, 0];
  for (let i = 0; i < count; i++) {
    if (isClient(names[from[i]]) || isClient(names[to[i]])) continue;
    all++;
    const what = bodies[i].replace(/"msg_id":\d+,?/, "");
    if (what === bodies[i]) continue; // it wants no answer
    const request = `${from[i]} ${to[i]} ${what}`;
    if (sent[i] < (answers.get(request) ?? -Infinity)) early++;
    if (fate[i] !== ARRIVED) continue;
    const roundTrip = 2 * (ended[i] - sent[i]);
    longest = Math.max(longest, roundTrip);
    answers.set(request, sent[i] + roundTrip);
  }
  return early * WORTH < all || early === 0
    ? undefined
    : `${early} of ${all} ` +
      "messages between servers repeat a request before its answer can be " +
      `there: ${(early / requests).toFixed(1)} messages a request, which are ` +
      `saved by waiting longer than a round trip, ${Math.ceil(longest)} ms.`;
}
